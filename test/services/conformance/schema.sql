create table items (id serial primary key, value text not null);
