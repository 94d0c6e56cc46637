// Grading on a server: saves, starts a job, and polls it. For the events, see `autograder/lab/worker.py`.

import { post } from "./host.js";
import { saveAssignment } from "./saving/submit.js";

const POLL_MS = 20;
const STRESS_POLL_MS = 300;

export class ServerGrader {
  #isCanceled = false;

  // With `stress`, a list of check names, this runs their stress test instead of grading.
  constructor(panel, name, say, stress) {
    Object.assign(this, { panel, name, say, stress });
  }

  #post(action, body) {
    const notebook = this.panel.context.path.split("/").at(-1).replace(/\.ipynb$/, "");
    return post(action, { name: this.name, notebook, language: this.say.language, stress: this.stress, ...body });
  }

  load() { return this.#post("results"); }
  assess(question, change) { return this.#post("assess", { question, ...change }); }
  examples() { return this.#post("examples"); }
  solution() { return this.#post("solution"); }
  stressTester(names) { return new ServerGrader(this.panel, this.name, this.say, names); }

  // Warms up the grader. Resolves to true if a job is running, for example because another tab started it.
  async prepare() { return (await this.#post("prepare")).running; }

  // `first` has the IDs of the checks to start with.
  async run(onEvent, first) {
    this.#isCanceled = false;
    try {
      // This also picks up what another tab has saved, so that the grade is for what's on the screen.
      // If that fails, as on a full disk, only unsaved edits are a reason to stop, and the next line finds those.
      await this.panel.context.save().catch(console.warn);
      await saveAssignment(this.name);
    } catch (error) {
      console.warn(error);
      return { end: "failed", message: this.say("notSaved") };
    }
    if (this.#isCanceled) return { end: "canceled" };
    const { job } = await this.#post("start", { first });
    return this.follow(onEvent, job);
  }

  async follow(onEvent, job = null) {
    let seen = 0;  // how many of the job's events have arrived
    onEvent({ phase: "starting" });
    while (!this.panel.isDisposed) {
      const action = this.#isCanceled ? "cancel" : "status";
      // Clear this before the request, so that a click during it isn't lost.
      this.#isCanceled = false;
      const status = await this.#post(action, { job, seen });
      if (!status.job) return { end: "failed", message: this.say("serverRestarted") };
      // Another tab's click supersedes this job.
      if (status.job !== job) {
        job = status.job;
        seen = 0;
      }
      seen += status.events.length;
      for (const event of status.events) {
        if (event.end) return event;
        onEvent(event);
      }
      await new Promise((resolve) => setTimeout(resolve, this.stress ? STRESS_POLL_MS : POLL_MS));
    }
    return {};
  }

  cancel() { this.#isCanceled = true; }
}
