/**
 * Takes orders, and lowers the stock of their product.
 *
 * The bug: the order and the stock are two writes without a transaction, so a crash or an error between them leaves the stock too high.
 */
import { MongoClient, ObjectId } from 'mongodb';
import { isFixed, listen } from './rest.mjs';

const client = new MongoClient(process.env.MONGODB_URI, { timeoutMS: 5000 });
const [products, orders] = ['products', 'orders'].map((name) => client.db().collection(name));

async function place({ product, quantity }, session) {
  const productId = new ObjectId(product);
  const { insertedId } = await orders.insertOne({ productId, quantity }, { session });
  await products.updateOne({ _id: productId }, { $inc: { stock: -quantity } }, { session });
  return { id: insertedId };
}

const inTransaction = (work) => client.withSession((session) => session.withTransaction(work));

listen({
  async 'POST /products'({ body }) {
    const { insertedId } = await products.insertOne({ name: body.name, delivered: body.stock, stock: body.stock });
    return [201, { id: insertedId }];
  },
  'POST /orders': async ({ body }) => [201, await (isFixed ? inTransaction((session) => place(body, session)) : place(body))],
});
