// The grading view: choosing a question and an answer, saving, and resolving conflicts.
//
// Saves, navigation, and the shortcuts that edit a grade go through one queue. A fast typist's keys therefore apply to
// the answer that they navigated to, and navigation can't replace a form that holds an unsaved grade.
import { box, button, element, fill, format, iconButton, key, message, muted, notice, row, setOptions } from "./dom.js";
import { COMMENT_KEYS, CRITERION_KEYS, GradeForm } from "./form.js";

const TYPING_PAUSE_MS = 500;
// Renews the lease on the open answer, picks up new submissions and other graders' work, and retries a failed save.
const POLL_MS = 20_000;
// Two notebooks of one assignment can use the same cell ID.
const QUESTION_KEYS = ["assignment", "notebook", "name"];
const STATE_ICONS = { graded: "✓", blank: "∅", changed: "⚠", ungraded: "○" };

document.head.append(element("link", { rel: "stylesheet", href: new URL("view.css", import.meta.url) }));

export class GradingView {
  constructor(node, { labels, language, post, typeset, baseUrl }) {
    Object.assign(this, { node, labels, post, typeset, baseUrl, queue: Promise.resolve(), questions: [], failures: 0 });
    this.number = new Intl.NumberFormat(language, { useGrouping: false }).format;
    this.id = Math.random().toString(36).slice(2);  // identifies this tab in the server's leases
    this.build(language);
    node.addEventListener("keydown", (event) => this.onKey(event));
    // Many buttons disappear once they're clicked, which would take the focus, and the shortcuts, out of the view.
    node.addEventListener("click", ({ target, detail }) => detail && target.closest("button") && this.focus(), true);
    // Leaving a points field redraws the notices, which must not happen between pressing a button and releasing it.
    node.addEventListener("mousedown", (event) => { if (event.target.closest("button")) event.preventDefault(); });
    this.warnIfUnsaved = (event) => { if (this.isUnsaved) event.preventDefault(); };
    window.addEventListener("beforeunload", this.warnIfUnsaved);
    // Otherwise, the lease would outlive a reload, and the new page would take it for another grader's.
    this.leave = () => {
      if (this.question) this.post("leave", { ...this.question, view: this.id }, { keepalive: true }).catch(() => {});
    };
    window.addEventListener("pagehide", this.leave);
    this.timer = setInterval(() => this.refresh(), POLL_MS);
    this.enqueue(() => this.load());
  }

  build(language) {
    const { labels } = this;
    const select = (ariaLabel, choose) =>
      element("select", { ariaLabel, onchange: ({ target: { value } }) => this.go(() => choose(value)) });
    const rendered = "jp-RenderedHTMLCommon";
    const section = (title, open) => element("details", { open }, element("summary", {}, title), box(rendered));
    this.parts = {
      question: select(labels.question, (index) => this.openQuestion(this.questions[index])),
      student: select(labels.student, (student) => this.open(student)),
      status: element("span", { className: "fg-status", role: "status" }),
      release: button(labels.release, () => this.runCommand("feedback", "feedback", this.question.assignment)),
      link: element("a", { target: "_blank", rel: "noopener" }, labels.notebook),
      progress: element("progress"), count: muted(), alert: element("div", { role: "alert" }),
      waiting: box(""), output: box(""), notes: box(""), hint: box(""),
      grade: box("fg-grade"), answer: box(`${rendered} fg-answer`),
      nearby: section(labels.nearby, true), code: section(labels.code, false),
      model: section(labels.model, true), prompt: section(labels.question, false),
    };
    const { parts } = this;
    const help = [
      ["1…9", labels.keyToggle], ["Shift 1…9", labels.keyPartial], ["← →", labels.keyMove],
      ["N", labels.nextUngraded.toLowerCase()], ["D…L", labels.keyReuse], ["M", labels.model.toLowerCase()],
      ["Esc", labels.keyLeave],
    ];
    const { question, progress, count, status, release } = parts;
    parts.bar = box("fg-row fg-bar", question, progress, count, box("fg-spacer"), status, release);
    parts.reading = box("fg-scroll", parts.notes, parts.answer, parts.nearby, parts.code);
    const previous = iconButton("←", labels.previous, () => this.move(-1));
    const next = iconButton("→", labels.next, () => this.move(1));
    const nextUngraded = button(labels.nextUngraded, () => this.advance(), "N");
    const navigation = row(previous, parts.student, next, nextUngraded, box("fg-spacer"), parts.link);
    const reference = box("fg-scroll fg-reference", parts.prompt, parts.model);
    parts.main = box("fg-main", box("fg-left", navigation, parts.reading, reference), parts.grade);
    parts.help = box("fg-row fg-help", ...help.map(([keys, text]) => element("span", {}, key(keys), " ", text)));
    Object.assign(this.node, { tabIndex: -1, lang: language });
    this.node.classList.add("fg", "fg-empty");
    this.node.append(parts.bar, parts.waiting, parts.output, parts.hint, parts.alert, parts.main, parts.help);
  }

  focus() { this.node.focus(); }

  // Returns false if the user would rather keep the tab than lose an unsaved grade.
  async close() {
    this.focus();
    await this.enqueue(() => this.save());
    if (this.isUnsaved && !window.confirm(this.labels.closeUnsaved)) return false;
    clearInterval(this.timer);
    window.removeEventListener("beforeunload", this.warnIfUnsaved);
    window.removeEventListener("pagehide", this.leave);
    this.leave();
    return true;
  }

  async request(action, body = {}, question = this.question) {
    const { assignment, notebook, name } = question ?? {};
    const response = await this.post(action, { assignment, notebook, name, view: this.id, ...body }).catch(() => null);
    const result = await response?.json().catch(() => null);
    if (result && (response.ok || result.conflict)) return result;
    throw new Error(result?.message && response.status !== 403 ? result.message : this.labels.offline);
  }

  // Tasks that were queued behind a failure are dropped, because they were meant for an answer that never opened.
  enqueue(task) {
    const { failures } = this;
    const run = async () => {
      if (failures !== this.failures) return;
      try {
        await task();
      } catch (error) {
        this.failures += 1;
        if (!this.conflict) this.showError(error, task);
      }
      this.showStatus();
    };
    return (this.queue = this.queue.then(run));
  }

  // Navigates, but only after the current grade is saved.
  go(navigate) {
    this.focus();
    // Typing into the form now would edit an answer that's about to be replaced.
    this.parts.grade.inert = true;
    const navigation = this.enqueue(async () => {
      await this.save();
      await navigate();
      fill(this.parts.alert);
    });
    this.navigation = navigation;
    navigation.then(() => {
      this.parts.grade.inert = this.navigation !== navigation;
      this.showLists();
    });
  }

  async refresh() {
    if (this.conflict) return;
    if (this.current) this.enqueue(() => this.poll());
    if (document.hidden || !this.node.offsetParent) return;
    // This reads the whole class, so it stays out of the queue. If the server is down, `poll` says so.
    const overview = await this.request("overview").catch(() => null);
    if (overview) await this.enqueue(() => this.showOverview(overview));
  }

  async load() {
    await this.showOverview(await this.request("overview"));
    if (this.current) await this.poll();
  }

  async showOverview({ assignments }) {
    this.questions = assignments.flatMap((assignment) => assignment.questions);
    const { labels, parts, question } = this;
    fill(parts.waiting, assignments.filter(({ waiting }) => waiting).map(({ name, waiting }) => {
      const autograde = button(labels.autograde, () => this.runCommand("autograde", "grade", name));
      return notice("info", format(labels.waiting, { name, count: waiting }), autograde);
    }));
    if (!this.current) fill(parts.hint, !assignments.length && notice("info", labels.empty));
    const same = this.listed(question);
    if (same) {
      this.question = same;
      this.showLists();
    } else if (this.questions.length && !this.isUnsaved) {
      await this.openQuestion(this.nextUnfinished() ?? this.questions[0]);
    }
  }

  // Each refresh replaces the list's entries.
  listed(question) {
    return this.questions.find((item) => QUESTION_KEYS.every((name) => item[name] === question?.[name]));
  }

  nextUnfinished() { return this.questions.find((entry) => entry !== this.question && entry.done < entry.total); }

  async openQuestion(question) {
    const details = await this.request("question", {}, question);
    const opened = await this.request("open", { advance: true }, question);
    this.question = this.listed(question) ?? question;
    const saveComments = async (change) => this.form.showReusable((await this.request("comments", change)).comments);
    this.form = new GradeForm({
      labels: this.labels, number: this.number, question: details,
      onEdit: (isTyping) => this.onEdit(isTyping),
      onComments: (change) => this.enqueue(() => saveComments(change)),
    });
    fill(this.parts.grade, this.form.node);
    this.parts.prompt.hidden = !details.prompt;
    this.showCells(this.parts.prompt.lastChild, details.prompt);
    this.showCells(this.parts.model.lastChild, details.model);
    if (!details.model) this.parts.model.lastChild.textContent = this.labels.noModel;
    this.node.classList.remove("fg-empty");
    this.current = null;
    this.show(opened);
  }

  async open(student, advance = false) { this.show(await this.request("open", { student, advance })); }

  move(step) {
    this.go(() => {
      const { students, student } = this.current;
      return this.open(students.at((students.findIndex(({ id }) => id === student) + step) % students.length).id);
    });
  }

  advance() {
    this.go(async () => {
      const { student } = this.current;
      await this.open(student, true);
      if (this.current.student !== student) return;
      const isFinished = this.question.done === this.question.total;
      const next = this.nextUnfinished();
      if (!isFinished && !this.current.students.some((entry) => entry.grader && !isDone(entry))) return;
      fill(this.parts.hint, notice("info", isFinished ? this.labels.finished : this.labels.othersHaveRest,
        next && button(this.labels.nextQuestion, () => this.go(() => this.openQuestion(next)))));
    });
  }

  async poll() {
    await this.save();
    const opened = await this.request("open", { student: this.current.student });
    if (this.isUnsaved) return;
    this.show(opened);
    fill(this.parts.alert);
  }

  // Not queued, so that grading can continue while the command runs.
  async runCommand(action, command, assignment) {
    if (this.isRunning) return;
    await this.enqueue(() => this.save());
    if (this.isUnsaved) return;
    this.isRunning = true;
    this.focus();
    const { output } = this.parts;
    fill(output, notice("info", format(this.labels.running, { command: `${command} ${assignment}` })));
    const [kind, text] = await this.request(action, { assignment })
      .then((result) => ["info", result.output], (error) => ["error", error.message]);
    this.isRunning = false;
    const log = element("pre", {}, text);
    fill(output, box(`fg-notice fg-${kind}`, log, button(this.labels.dismiss, () => { fill(output); this.focus(); })));
    log.scrollTop = log.scrollHeight;
    this.enqueue(() => this.save().then(() => this.load()));
  }

  // Every edit makes a new grade object, so comparing identities is enough.
  get needsSaving() { return Boolean(this.form && (this.form.grade !== this.savedGrade || this.form.invalidField)); }

  get isUnsaved() { return this.needsSaving || Boolean(this.form?.draftField); }

  onEdit(isTyping) {
    clearTimeout(this.saveTimer);
    this.saveTimer = setTimeout(() => this.enqueue(() => this.save()), isTyping ? TYPING_PAUSE_MS : 0);
    if (this.conflict) this.showConflict();
    else fill(this.parts.alert);
    this.showStatus();
  }

  async save() {
    while (this.needsSaving) {
      if (this.conflict) throw new Error(this.labels.conflict);
      if (this.form.invalidField) throw new Error(this.form.invalidField.validationMessage);
      const { grade } = this.form;
      const { student, students, version } = this.current;
      const result = await this.request("save", { student, version, grade });
      this.conflict = result.conflict;
      if (this.conflict) {
        this.showConflict();
        continue;
      }
      this.savedGrade = grade;
      students.find(({ id }) => id === student).state = result.state;
      Object.assign(this.current, { version: result.version, unreleased: true, isConfirmed: true, members: [] });
      fill(this.parts.alert);
      this.showLists();
    }
  }

  resolveConflict(keepMine) {
    const mine = this.form.grade;
    this.show({ ...this.current, ...this.conflict });
    this.conflict = null;
    if (keepMine) this.form.show({ ...mine });
    this.go(() => this.open(this.current.student));
  }

  show(opened) {
    const { parts, current, form } = this;
    const isSameStudent = opened.student === current?.student;
    this.current = opened;
    if (!isSameStudent) {
      fill(parts.hint);
      form.node.firstChild.scrollTop = 0;
      this.lastDigest = null;
    }
    const wasReplaced = this.lastDigest && opened.answer && opened.answer.digest !== this.lastDigest;
    if (wasReplaced) fill(parts.hint, notice("warning", this.labels.replaced));
    this.lastDigest = opened.answer?.digest ?? this.lastDigest;
    if (!isSameStudent || opened.answer?.digest !== current.answer?.digest) this.showAnswer(opened.answer);
    if (!isSameStudent || opened.version !== current.version) {
      this.savedGrade = opened.grade ?? { score: null, earned: null, comment: "" };
      form.show(this.savedGrade);
    }
    form.node.disabled = !opened.answer;
    form.showReusable(opened.comments);
    this.showLists();
  }

  showAnswer(answer) {
    const { parts } = this;
    this.showCells(parts.answer, answer?.cells);
    for (const name of ["nearby", "code"]) {
      parts[name].hidden = !answer?.[name];
      this.showCells(parts[name].lastChild, answer?.[name]);
    }
    parts.link.hidden = !answer;
    parts.link.href = `${this.baseUrl}formgrader/submissions/${answer?.submission}/?index=0`;
    parts.reading.scrollTop = 0;
  }

  // Only formulas that the server has vetted are typeset.
  showCells(node, html) {
    node.innerHTML = html ?? "";
    node.querySelectorAll(".fg-math").forEach(this.typeset);
  }

  showLists() {
    if (!this.current) return;
    const { parts, labels, question } = this;
    const { students, student, answer, unavailable, unreleased, isConfirmed, members = [] } = this.current;
    const { state, grader } = students.find(({ id }) => id === student);
    Object.assign(question, { done: students.filter(isDone).length, total: students.length });
    const place = ({ assignment, notebook }) => (notebook === assignment ? assignment : `${assignment}/${notebook}`);
    const describe = (item) => `${place(item)} · ${item.title} (${item.name}) · ${item.done}/${item.total}`;
    const nameOf = (entry) => `${STATE_ICONS[entry.state]} ${entry.name}${entry.grader ? ` (${entry.grader})` : ""}`;
    setOptions(parts.question, this.questions.map((item, i) => [i, describe(item)]), this.questions.indexOf(question));
    setOptions(parts.student, students.map((entry) => [entry.id, nameOf(entry)]), student);
    Object.assign(parts.progress, { value: question.done, max: question.total });
    parts.count.textContent = format(labels.progress, question);
    parts.release.classList.toggle("fg-primary", unreleased);
    const confirm = () => button(labels.confirm, () => { this.form.edit({}); this.focus(); });
    const each = members.map((member) => `${member.student}: ${this.scoreText(member.score)}`).join(", ");
    fill(parts.notes,
      unavailable && notice("warning", unavailable),
      answer && state === "changed" && notice("warning", labels.changed, confirm()),
      each && notice("warning", format(labels.membersDiffer, { each }), !isConfirmed && confirm()),
      state === "blank" && notice("info", labels.blank),
      grader && notice("warning", format(labels.alsoOpen, { grader })),
      (answer?.notes ?? []).map((note) => notice("warning", note)));
  }

  scoreText(score) { return score === null ? "–" : this.number(score); }

  showStatus() {
    const { status, alert } = this.parts;
    const hasGrade = this.savedGrade && (this.savedGrade.score !== null || this.savedGrade.comment);
    let state = "";
    if (this.needsSaving) state = alert.firstChild ? "unsaved" : "saving";
    else if (this.isUnsaved) state = "typing";
    else if (hasGrade) state = this.current.isConfirmed ? "saved" : "unconfirmed";
    status.dataset.state = state;
    status.textContent = this.labels[state] ?? "";
  }

  showError(error, task) {
    const discard = () => {
      this.form.show(this.savedGrade);
      fill(this.parts.alert);
      this.showStatus();
      this.focus();
    };
    fill(this.parts.alert, notice("error", error.message,
      button(this.labels.retry, () => this.go(task)), this.isUnsaved && button(this.labels.discard, discard)));
  }

  showConflict() {
    const { labels, conflict, form } = this;
    const isNewAnswer = conflict.answer.digest !== this.current.answer.digest;
    const describe = (title, { student, score, earned, comment }) => [
      row(element("b", {}, `${title}${student ? ` (${student})` : ""}: ${this.scoreText(score)}`),
        earned && muted(`(${earned.map(this.number).join(" + ")})`)),
      element("pre", {}, comment),
    ];
    const side = (title, grades, label, keepMine) => box("fg-side",
      box("fg-spacer", ...grades.flatMap((grade) => describe(title, grade))),
      button(label, () => this.resolveConflict(keepMine)));
    if (isNewAnswer) this.showAnswer(conflict.answer);
    fill(this.parts.alert, box("fg-notice fg-error fg-conflict",
      message(isNewAnswer ? labels.conflictAnswer : labels.conflict),
      side(labels.theirs, conflict.members.length ? conflict.members : [conflict.grade], labels.keepTheirs, false),
      side(labels.mine, [form.grade], labels.keepMine, true)));
  }

  // Shortcuts use physical keys, so they work with a Russian layout too.
  onKey(event) {
    if (!this.current || event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    const { target, shiftKey } = event;
    const name = event.code.replace(/^(Key|Digit|Numpad)/, "");
    const index = CRITERION_KEYS.indexOf(name);
    const edit = (change) => () => this.enqueue(() => { if (this.current.answer) change(this.form); });
    const select = (field) => {
      field.focus();
      if (field.type === "text") field.select();
    };
    let action;
    if (target.matches("textarea, select, input:not([type=checkbox])")) {
      if (name === "Escape" || (name === "Enter" && target.matches("input"))) action = () => this.focus();
    } else if (COMMENT_KEYS.includes(name)) {
      action = edit((form) => form.reuse(COMMENT_KEYS.indexOf(name)));
    } else if (index >= 0) {
      action = edit((form) => (shiftKey ? form.cyclePoints(index) : form.toggle(index)));
    } else {
      action = {
        ArrowLeft: () => this.move(-1), ArrowRight: () => this.move(1), N: () => this.advance(),
        A: edit((form) => form.setAll(true)), Z: edit((form) => form.setAll(false)),
        C: () => select(this.form.comment), S: () => select(this.form.score),
        M: () => { this.parts.model.open = !this.parts.model.open; },
      }[name];
    }
    if (!action) return;
    event.preventDefault();
    event.stopPropagation();
    if (!event.repeat) action();
  }
}

const isDone = ({ state }) => state === "graded" || state === "blank";
