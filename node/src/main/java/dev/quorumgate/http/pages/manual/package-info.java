/**
 * The bundled manual, which a node serves at {@code /docs}. {@code node/pom.xml} lists the bundled files. Start at
 * {@link dev.quorumgate.http.pages.manual.ManualPage}.
 */
@NullMarked
package dev.quorumgate.http.pages.manual;

import org.jspecify.annotations.NullMarked;
