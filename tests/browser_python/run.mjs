// Run a Python script in the site's own Python: node run.mjs SITE/python PURPOSE START FOLDER SCRIPT ARGUMENTS...
//
// START is "resume" (from the snapshot) or "boot". FOLDER is mounted at /repository.

import { readFileSync } from "node:fs";
import { devNull } from "node:os";
import process from "node:process";

import "../../web/node/files.mjs";

const [, , folder, purpose, how, repository, script, ...given] = process.argv;
const starts = await import(`${folder}/start.mjs`);
const isLazy = purpose === "page" && how === "resume";
// Node.js has no XMLHttpRequest, so a page that needs the standard library's zip fails here.
const python = await starts[how](purpose, { indexURL: folder, ...(isLazy && { stdLibURL: devNull }) });
python.FS.mkdirTree("/repository");
python.mountNodeFS("/repository", repository);
python.globals.set("given", python.toPy(given));
try {
  await python.runPythonAsync(readFileSync(script, "utf8"));
} catch (error) {
  console.log(String(error.message).slice(-2000));
  process.exit(1);
}
process.exit(0);
