// The form for one grade, `{ score, earned, comment }`, where `earned` has the points for each rubric criterion.
import { box, button, element, fill, format, iconButton, key, muted, row } from "./dom.js";

// The keys of the first 20 criteria, in order along the keyboard's top two rows.
export const CRITERION_KEYS = [..."1234567890QWERTYUIOP"];
export const COMMENT_KEYS = [..."DFGHJKL"];

const roundedSum = (values) => Math.round(100 * values.reduce((total, value) => total + value, 0)) / 100;

// Accepts a decimal comma too. Returns null for an empty field and NaN for anything invalid.
function parsePoints(text, maximum) {
  if (!text.trim()) return null;
  const value = /^\d*[.,]?\d*$/.test(text.trim()) ? Number(text.replace(",", ".")) : NaN;
  return value <= maximum ? roundedSum([value]) : NaN;
}

export class GradeForm {
  // `onEdit(isTyping)` is called after every change, and `onComments({add, remove})` edits the reusable comments.
  constructor({ labels, number, question, onEdit, onComments }) {
    Object.assign(this, { labels, number, question, onEdit, onComments, reusable: [] });
    this.rows = question.rubric.map((criterion, i) => ({
      check: element("input", { type: "checkbox", tabIndex: -1, onchange: () => this.toggle(i) }),
      wording: element("span", { innerHTML: criterion.html }),
      field: this.pointsField(labels.partial, criterion.points, (points) => this.earn(i, points ?? 0)),
    }));
    this.score = this.pointsField(labels.score, question.points, (score) => this.setScore(score));
    this.score.classList.add("fg-score");
    this.comment = element("textarea", { rows: 2, placeholder: `${labels.comment} (C)`, ariaLabel: labels.comment });
    this.comment.oninput = ({ target }) => this.edit({ comment: target.value }, target);
    this.total = muted();
    this.list = box("fg-reusable");
    const outOf = ` / ${number(question.points)} `;
    const score = element("label", {}, element("b", {}, labels.score), " ", this.score, outOf, key("S"));
    const preset = (label, isFull, shortcut) => button(label, () => this.setAll(isFull), shortcut);
    this.node = element("fieldset", { className: "fg-form" },
      box("fg-rubric", ...question.rubric.flatMap((_criterion, i) => this.criterionNodes(i))),
      row(score, this.total, box("fg-spacer"), preset(labels.full, true, "A"), preset(labels.zero, false, "Z")),
      box("fg-row fg-comment", this.comment, button(labels.keepComment, () => this.keepComment())),
      this.list);
  }

  criterionNodes(i) {
    const { rubric } = this.question;
    const { topic, points } = rubric[i];
    const { check, wording, field } = this.rows[i];
    const startsRow = rubric[i - 1]?.row !== rubric[i].row;
    const shortcut = CRITERION_KEYS[i] && key(CRITERION_KEYS[i]);
    const label = element("label", {}, shortcut, check, wording);
    return [
      startsRow && topic && box("fg-topic", topic.replaceAll("**", "")),
      box(`fg-criterion${startsRow && !topic ? " fg-first" : ""}`, label, field, `/ ${this.number(points)}`),
    ];
  }

  // Leaves the field that's being typed in alone, so that its cursor stays where it is.
  show(grade, typingField = null) {
    this.grade = grade;
    this.draftField = null;  // a points field whose text isn't in `grade` yet
    const showValue = (field, value) => {
      if (field === typingField) return;
      field.value = typeof value === "number" ? this.number(value) : value ?? "";
      field.setCustomValidity("");
    };
    this.rows.forEach(({ check, field }, i) => {
      const earned = grade.earned?.[i];
      check.checked = earned === this.question.rubric[i].points;
      check.indeterminate = earned > 0 && !check.checked;
      showValue(field, earned);
    });
    showValue(this.score, grade.score);
    showValue(this.comment, grade.comment);
    const isAdjusted = grade.earned && roundedSum(grade.earned) !== grade.score;
    this.total.textContent = isAdjusted ? this.withPoints("rubricTotal", roundedSum(grade.earned)) : "";
  }

  showReusable(comments) {
    if (JSON.stringify(comments) === JSON.stringify(this.reusable)) return;
    this.reusable = comments;
    fill(this.list, comments.map((text, i) => {
      const properties = { type: "button", className: "fg-reuse", title: text, onclick: () => this.reuse(i) };
      const reuse = element("button", properties, COMMENT_KEYS[i] && key(COMMENT_KEYS[i]), text);
      return row(reuse, iconButton("×", this.labels.removeComment, () => this.onComments({ remove: text })));
    }));
  }

  get invalidField() { return this.node.querySelector("input:invalid"); }

  edit(changes, typingField = null) {
    this.show({ ...this.grade, ...changes }, typingField);
    this.onEdit(Boolean(typingField));
  }

  withPoints(label, points) { return format(this.labels[label], { points: this.number(points) }); }

  // Calls `apply(points)`, with null for an empty field, once the grader leaves the field. Until then, a 1 may be the
  // start of 15, so it's no grade.
  pointsField(title, maximum, apply) {
    const oninput = ({ target: field }) => {
      const isValid = !Number.isNaN(parsePoints(field.value, maximum));
      field.setCustomValidity(isValid ? "" : this.withPoints("badScore", maximum));
      this.draftField = field;
      this.onEdit(true);
    };
    const onblur = ({ target: field }) => {
      if (field === this.draftField && field.validity.valid) apply(parsePoints(field.value, maximum));
    };
    return element("input", { className: "fg-points", inputMode: "decimal", title, ariaLabel: title, oninput, onblur });
  }

  // An empty score means "not graded", so it clears the rubric too.
  setScore(score) { this.edit(score === null ? { score, earned: null } : { score }); }

  earn(index, points) {
    const earned = this.question.rubric.map((_criterion, i) => (i === index ? points : this.grade.earned?.[i] ?? 0));
    this.edit({ earned, score: roundedSum(earned) });
    this.rows[index].field.parentNode.scrollIntoView({ block: "nearest" });
  }

  toggle(i) {
    const points = this.question.rubric[i]?.points;
    if (points) this.earn(i, this.grade.earned?.[i] === points ? 0 : points);
  }

  // Adds a point, or half of a criterion that's worth at most one. From full credit, it wraps around to zero.
  cyclePoints(i) {
    const points = this.question.rubric[i]?.points;
    const earned = this.grade.earned?.[i] ?? 0;
    if (points) this.earn(i, earned >= points ? 0 : Math.min(points, earned + (points > 1 ? 1 : points / 2)));
  }

  setAll(isFull) {
    const { rubric, points } = this.question;
    const earned = rubric.map((criterion) => (isFull ? criterion.points : 0));
    this.edit({ earned: rubric.length ? earned : null, score: isFull ? points : 0 });
  }

  // Adds a reusable comment as a line of its own, or removes it if it's already there.
  reuse(i) {
    if (!this.reusable[i]) return;
    const [lines, reused] = [`\n${this.grade.comment.trim()}\n`, `\n${this.reusable[i]}\n`];
    this.edit({ comment: (lines.includes(reused) ? lines.replace(reused, "\n") : lines.trimEnd() + reused).trim() });
  }

  keepComment() {
    const { value, selectionStart, selectionEnd } = this.comment;
    this.onComments({ add: value.slice(selectionStart, selectionEnd) || value });
  }
}
