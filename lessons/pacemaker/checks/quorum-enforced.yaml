check:
  command:
    description: A node without quorum does not carry on as if it had quorum
    on: node1
    run: |
      policy=$(crm_attribute --name no-quorum-policy --query --quiet --default stop) || exit
      echo "The property no-quorum-policy is set to $policy."
      [ "${policy,,}" != ignore ]
