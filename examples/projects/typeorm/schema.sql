CREATE TABLE entries (id serial PRIMARY KEY, counter integer NOT NULL, amount integer NOT NULL);
CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL);
INSERT INTO accounts VALUES (0, 10), (1, 10), (2, 10), (3, 10), (4, 10), (5, 10), (6, 10), (7, 10);
