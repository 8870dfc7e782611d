CREATE TABLE entries (id serial PRIMARY KEY, transfer text NOT NULL, account text NOT NULL, amount integer NOT NULL);
