create table ledger (transfer text not null, account text not null, amount integer not null);
