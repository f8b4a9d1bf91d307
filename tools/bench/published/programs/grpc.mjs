/** A service of gRPC with one method. Its messages are JSON, so it needs no file of Protocol Buffers. */
const serialize = (value) => Buffer.from(JSON.stringify(value));

export const echoService = {
  echo: {
    path: '/Echo/Echo',
    requestStream: false,
    responseStream: false,
    requestSerialize: serialize,
    requestDeserialize: JSON.parse,
    responseSerialize: serialize,
    responseDeserialize: JSON.parse,
  },
};
