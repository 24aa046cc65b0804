parameters: { on: null, text: null }
check:
  command:
    description: PostgreSQL has recently logged "{{text}}"
    on: "{{on}}"
    run: |
      journalctl --identifier postgres --lines 30 --output cat | grep -F -o -m 1 '{{text}}' ||
          { echo "The last 30 messages do not contain that text."; exit 1; }
