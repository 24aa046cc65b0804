#!/bin/bash
# Starts a web application on port 8080 that appends orders to /srv/orders/all.txt.
{{install store-order.cgi}} /srv/orders/cgi-bin/store
{{install order-application.service}} /etc/systemd/system/orders.service
systemctl enable --quiet --now orders
