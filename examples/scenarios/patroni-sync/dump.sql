-- Put the output of pg_dump --clean --if-exists here.
DROP TABLE IF EXISTS orders;
CREATE TABLE orders (id integer PRIMARY KEY, customer text NOT NULL);
COPY orders (id, customer) FROM stdin;
1	Ada
2	Grace
\.
