#!/bin/bash
# Prints whether the user shop can write to the table orders.
shop-sql 2>&1 <<END
EXPLAIN INSERT INTO orders (id) VALUES (gen_random_uuid()) RETURNING id \g /dev/null
SELECT CASE WHEN current_setting('transaction_read_only')::bool THEN 'The connection is read-only.'
    WHEN relpersistence <> 'p' THEN 'The table is unlogged, so it is not replicated.'
    ELSE 'The table is writable.' END
FROM pg_class WHERE oid = 'orders'::regclass
END
