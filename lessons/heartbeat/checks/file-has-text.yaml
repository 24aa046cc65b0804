parameters: { description: null, path: null, on: null }
check:
  command:
    description: "{{description}}"
    on: "{{on}}"
    run: |
      grep -s -m 1 '\w' {{path}} || { echo "{{path}} is missing or empty."; exit 1; }
