#!/bin/bash
# Turns off the two protections that every lesson of the course requires.
crm_attribute --name stonith-enabled --update false
crm_attribute --name no-quorum-policy --update ignore
