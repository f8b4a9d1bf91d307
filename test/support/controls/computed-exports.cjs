module.exports = Object.assign({}, { newId: () => require('node:crypto').randomUUID() });
