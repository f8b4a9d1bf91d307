// A set in MongoDB. A `bug` is the code or name of an error that the program takes for a success, `w: 1`, or `knows one server`.
// Each fourth number is added in a transaction, and each fifth through a new client.
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';

const { bug } = JSON.parse(process.env.CONTROL);
const options = { retryWrites: false, serverSelectionTimeoutMS: 2000, ...(bug === 'w: 1' && { w: 1 }) };
let url;
let client;
let count = 0;

const numbersOf = (one) => one.db().collection('numbers');

export function start({ db }) {
  url = bug === 'knows one server' ? `mongodb://${db.host}:${db.port}/test?directConnection=true` : db.url;
  client = new MongoClient(url, options);
}

async function addInTransaction(n) {
  await using session = client.startSession();
  session.startTransaction();
  await numbersOf(client).insertOne({ n }, { session });
  await sleep(100);
  await client.db().collection('counts').updateOne({}, { $inc: { added: 1 } }, { session });
  await session.commitTransaction();
}

async function addThroughNewClient(n) {
  await using own = new MongoClient(url, options);
  await numbersOf(own).insertOne({ n });
}

export async function add(n) {
  count++;
  try {
    if (bug === 'w: 1') await numbersOf(client).insertOne({ n });
    else if (count % 4 === 0) await addInTransaction(n);
    else if (count % 5 === 0) await addThroughNewClient(n);
    else await numbersOf(client).insertOne({ n });
  } catch (error) {
    if ((error.code ?? error.name) !== bug) throw error;
  }
}

export const read = () => numbersOf(client).find().map(({ n }) => n).toArray();
