/** The guarantee: the stock of a product is what was delivered, less what was ordered. */
import { defineWorkload } from 'umpire/harness';
import { mongodb } from 'umpire/services';
import { restServiceOf, rule } from './glue.mjs';

const db = mongodb({ schema: (db) => db.collection('orders').createIndex({ productId: 1 }) });
const wrongStocks = [
  { $lookup: { from: 'orders', localField: '_id', foreignField: 'productId', as: 'orders' } },
  { $project: { stock: 1, expected: { $subtract: ['$delivered', { $sum: '$orders.quantity' }] } } },
  { $match: { $expr: { $ne: ['$stock', '$expected'] } } },
];

export const workload = defineWorkload(restServiceOf('fitmart', { db }), {
  name: 'orders',
  requests: {
    offer: { path: '/products', body: (id) => ({ name: `Product ${id}`, stock: 1000 }), creates: 'product' },
    order: { path: '/orders', body: { product: '{product}', quantity: 2 } },
  },
  ...rule({ invariants: { 'orders lower the stock': { eventuallyEmpty: { collection: 'products', pipeline: wrongStocks } } } }),
});
