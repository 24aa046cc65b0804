#!/bin/bash
# Moves the Promoted role away, but keeps this node as a standby, which synchronous commits need.
{{run wait-for-promotion-scores.sh}}
clone=$(cibadmin --query | xmllint --xpath "string(//clone[primitive/@type='pgsqlms']/@id)" -)
crm_resource --ban --promoted --resource "$clone" --node "$HOSTNAME"
