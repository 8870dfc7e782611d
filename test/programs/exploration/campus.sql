create type rank as enum ('user', 'admin');
create type permit as enum ('read', 'build', 'paint');
create table users (id serial primary key, email text unique not null check (email ~* '^[^@]+@[^@]+\.test$'),
  password text not null, ranks rank[] not null default '{user}', permits permit[] not null default '{}');
create table halls (id serial primary key);
create table bells (id serial primary key, rings int not null default 0);
create table memos (id serial primary key, edits int not null default 0);
