create table polls (id serial primary key, question text not null);
create table choices (
  poll int references polls,
  number int,
  label text not null,
  votes int not null default 0,
  primary key (poll, number)
);
