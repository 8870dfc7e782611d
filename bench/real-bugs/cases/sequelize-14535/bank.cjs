const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { DataTypes, Sequelize } = require('sequelize');

const sequelize = new Sequelize('postgres://postgres@db/postgres', {
  logging: false,
  pool: { max: 5, acquire: 5000 },
  dialectOptions: { query_timeout: 1000, keepAlive: true },
});
const columns = { transfer: DataTypes.TEXT, account: DataTypes.TEXT, amount: DataTypes.INTEGER };
const Entry = sequelize.define('entry', columns, { timestamps: false });

const move = (transfer, amount) =>
  sequelize.transaction(async (transaction) => {
    await Entry.create({ transfer, account: 'checking', amount: -amount }, { transaction });
    await Entry.create({ transfer, account: 'savings', amount }, { transaction });
  });

async function customer() {
  for (;;) {
    await sleep(1000 + Math.random() * 3000);
    const transfer = randomUUID();
    await orrery
      .operation({ f: 'transfer', input: transfer }, () => move(transfer, 10))
      .catch((error) => console.log(error.message));
  }
}
for (let i = 0; i < 3; i++) void customer();
