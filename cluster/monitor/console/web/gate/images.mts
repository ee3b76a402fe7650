// This script takes the screenshots of the manual and of the README. 'make console-images' starts it.
import assert from "node:assert/strict";
import { browser, faults } from "./browser.mts";
import { takePictures } from "./pictures.mts";
import { takeShowcase } from "./showcase.mts";

await takePictures(process.env.SIMULATED!);
await takeShowcase();
await browser.close();
assert.deepEqual(faults, []);
process.exit();
