// What every Node.js client is asked to do.
import { readFileSync } from "node:fs";
import { z } from "zod";

export const task = JSON.parse(readFileSync(new URL("task.json", import.meta.url), "utf8"));
export const Place = z.object({ city: z.enum(task.cities) });
const calls = [];

export function weather({ city }) {
  calls.push(city);
  return `It is sunny in ${city}.`;
}

// Runs the function that the command line names, and prints its result as JSON.
export async function run(features) {
  const name = process.argv[2];
  const result = await features[name]();
  console.log(JSON.stringify(name === "tools" ? { calls, text: result } : result));
}
