check:
  unit: { name: apache2.service, active: false, enabled: false, on: nodes }
