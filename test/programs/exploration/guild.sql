create table users (id serial primary key, email text unique not null, password text not null,
  kind text not null default 'guest', approved boolean not null default false);
create table ranks (id serial primary key, name text unique not null);
create table user_ranks (user_id int not null references users, rank_id int not null references ranks);
create table tours (id serial primary key, booked int not null default 0, approvals int not null default 0);
create table clubs (id serial primary key);
create table members (user_id int references users, club_id int references clubs, primary key (user_id, club_id));
create table raffles (id serial primary key, club_id int not null references clubs, entries int not null default 0);
create table basket_lines (user_id int references users, tour_id int references tours, copies int not null default 1);
create table regions (id uuid primary key default gen_random_uuid(), name text not null);
create table huts (id uuid primary key, region_id uuid not null references regions, visits int not null check (visits > 0));
create table notices (id serial primary key);
create table vaults (id serial primary key);
insert into ranks (name) values ('novice'), ('herald');
insert into clubs select from generate_series(1, 9);
insert into raffles (club_id) values (5);
