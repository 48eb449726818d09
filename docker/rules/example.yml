# An example that the nodes of compose.yaml do not read. They use a file named rules.yml in this directory, if it exists at their
# start, and it then replaces all stored rules. "Docker Compose" in docs/install.md has the commands, and docs/rules.md the keys.
rules:
  # Sum the pushes of short-lived processes. The totals expire after a day without a push.
  - {match: '{job="functions"}', aggregate: true, expire_after: 1d}
