// Stores an order and counts it. Unless FIXED is set, it reads the count and writes it back.
import { createServer } from 'node:http';
import { MongoClient } from 'mongodb';

const client = new MongoClient(process.env.MONGODB_URI);
const [orders, totals] = ['orders', 'totals'].map((name) => client.db().collection(name));

async function place(number, session) {
  await orders.insertOne({ number, at: new Date() }, { session });
  const { sold } = await totals.findOne({}, { session });
  await totals.updateOne({}, { $set: { 'sold.count': sold.count + 1 } }, { session });
}

const placeInTransaction = (number) => client.withSession((session) => session.withTransaction(() => place(number, session)));

createServer((request, response) => {
  (process.env.FIXED ? placeInTransaction : place)(Number(request.url.slice(1))).then(
    () => response.end(),
    () => response.writeHead(503).end(),
  );
}).listen(Number(process.env.PORT), process.env.HOST);
