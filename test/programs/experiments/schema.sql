create table members (id serial primary key, name text not null, points int not null default 40, seen_at timestamptz,
  address_id int, has_applied boolean, is_away boolean);
create table events (what text);
create table addresses (id serial primary key);
create table rooms (id serial primary key, seats int not null, title text, keyholder int, visits int not null default 0);
create table places (id serial primary key, room int not null, code text not null);
create table fines (id serial primary key, stage text not null default 'open', amount int not null, tries int not null default 0);
create table notes (id serial primary key, body text);
create table change_log (id serial primary key, what text);
create table teams (id serial primary key, town text, rated boolean);
create table players (licence text primary key, team int);
create table badges (id serial primary key, stock int);
insert into badges (stock) values (5);
create table loans (id serial primary key, member int, is_approved boolean);
create table timings (seconds int);
