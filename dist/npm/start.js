#!/usr/bin/env node
// Runs the program of the package for this machine, which npm has installed beside this one.
// Hooks get the path of that program, not of this file.
"use strict";

const { spawn } = require("node:child_process");
const { constants } = require("node:os");

const name = `tundish-go-${process.platform}-${process.arch}`;
let program;
try {
  program = require.resolve(`${name}/tundish${process.platform === "win32" ? ".exe" : ""}`);
} catch {
  console.error(`tundish: the package ${name} is missing: npm left it out, or there is none for this machine`);
  process.exit(1);
}
const child = spawn(program, process.argv.slice(2), { stdio: "inherit" });

// A terminal sends SIGINT to the program too, and the program decides what it means.
process.on("SIGINT", () => {});
for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));

child.on("error", (error) => {
  console.error(`tundish: ${error.message}`);
  process.exitCode = 1;
});
child.on("exit", (code, signal) => {
  process.exitCode = signal ? 128 + constants.signals[signal] : code;
});
