# The rules of the cluster in compose.yaml. The nodes reload this file when it changes. See docs/rules.md.
rules:
  # Adds up the pushes of short-lived processes, and removes the totals after a day without a push.
  - match: '{job="functions"}'
    aggregate: true
    expire_after: 1d
