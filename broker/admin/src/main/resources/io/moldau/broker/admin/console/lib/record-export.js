// Exports records in parts, so that a node holds only one part at a time.
import { send } from "./api.js";

const PART_RECORDS = 10_000;
const IDLE_PAUSE_MS = 500;

/**
 * @typedef {object} ExportProgress
 * @property {number} records
 * @property {number} bytes
 * @property {number} remainingOffsets
 * @property {number} undecided the records that were left out although they may match
 * @property {string} undecidedReason
 */

/**
 * Reads up to the end that the partitions had at the start.
 * @param {Api.Routes["GET /topics/{topic}/export"]["request"]} request `limit` counts all parts
 * @param {(progress: ExportProgress) => void} onProgress
 * @param {AbortSignal} signal
 */
export async function exportRecords(request, onProgress, signal) {
  /** @type {Blob[]} */
  const parts = [];
  const limit = request.limit ?? Number.POSITIVE_INFINITY;
  /** @type {ExportProgress} */
  let progress = { records: 0, bytes: 0, remainingOffsets: 0, undecided: 0, undecidedReason: "" };
  let position = {};
  while (true) {
    const response = await send(
      "GET /topics/{topic}/export",
      { ...request, ...position, limit: Math.min(PART_RECORDS, limit - progress.records) },
      signal,
    );
    const header = (/** @type {string} */ name) => response.headers.get(`X-Moldau-${name}`);
    if (header("Records") === null) {
      throw new Error("The response lacks the X-Moldau headers, which a proxy must pass on.");
    }
    const part = await response.blob();
    // Each part of a CSV export starts with the names of the columns.
    const start = request.format === "csv" && parts.length > 0 ? await firstLineBytes(part) : 0;
    parts.push(part.slice(start));
    const isIdle = parts.length > 1 && Number(header("Remaining-Offsets")) === progress.remainingOffsets;
    progress = {
      records: progress.records + Number(header("Records")),
      bytes: progress.bytes + part.size - start,
      remainingOffsets: Number(header("Remaining-Offsets")),
      undecided: progress.undecided + Number(header("Undecided-Records")),
      undecidedReason: progress.undecidedReason || decodeURIComponent(header("Undecided-Reason") ?? ""),
    };
    onProgress(progress);
    if (header("Cursor") === null || progress.records >= limit) {
      return { file: new Blob(parts), ...progress };
    }
    position = { cursor: header("Cursor"), until: header("Until") };
    // A quota lets a part be empty.
    await new Promise((resolve) => setTimeout(resolve, isIdle ? IDLE_PAUSE_MS : 0));
  }
}

/** @param {Blob} part */
async function firstLineBytes(part) {
  return new Uint8Array(await part.slice(0, 1024).arrayBuffer()).indexOf(10) + 1;
}
