create table items (id serial primary key, product text);
