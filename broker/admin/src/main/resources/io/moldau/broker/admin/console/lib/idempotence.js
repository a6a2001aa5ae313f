import { call } from "./api.js";

/**
 * Returns a function that sends one record. The partition stores it once, however often the function is called.
 * @template T
 * @param {string} topic the topic that receives the record
 * @param {(idempotenceToken: string) => Promise<T>} send
 */
export function storedOnce(topic, send) {
  /** @type {string | undefined} */
  let token;
  return async () => {
    token ??= (await call("POST /topics/{topic}/idempotence-token", { topic })).token;
    return send(token);
  };
}
