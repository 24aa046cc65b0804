check:
  command:
    description: The service has every record that it acknowledged to a customer
    on: all
    run: lost-records
    matches: ^All acknowledged records
  proves: data-kept
