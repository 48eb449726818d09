version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      # Ratis and RocksDB write the data, so each gets its own run of the long tests.
      libraries:
        exclude-patterns: ['org.apache.ratis:*', 'org.rocksdb:*']
        update-types: [minor, patch]
    ignore:
      # It decides what a log entry deletes, so another version needs another log format.
      - dependency-name: com.google.re2j:re2j
      # Newer versions do not run on JDK 17.
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: com.uber.nullaway:nullaway
      - dependency-name: 'org.junit*'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
