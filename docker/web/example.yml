# Copy this file to web.yml for passwords and TLS on port 9091 of the nodes in compose.yaml. See "Docker Compose" in docs/install.md.
#basic_auth_users: {batch: HASH, prometheus: HASH}
#tls tls_server_config: {cert_file: ../tls/tls.crt, key_file: ../tls/tls.key}
