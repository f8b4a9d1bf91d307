import { Long, MongoClient } from 'mongodb';

await using client = new MongoClient(process.env.MONGODB_URI);
const db = client.db();
await db.collection('orders').createIndex({ number: 1 }, { unique: true });
await db.collection('totals').insertOne({ sold: { count: 0 }, limit: Long.fromNumber(5) });
await db.createCollection('numbers', { viewOn: 'orders', pipeline: [{ $project: { _id: 0, number: 1 } }] });
