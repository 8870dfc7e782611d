create table accounts (id int primary key, balance int);
insert into accounts values (1, 0), (2, 0), (3, 0);
