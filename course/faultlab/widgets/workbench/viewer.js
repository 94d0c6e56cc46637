// Browses finished results in the workbench's diagram and timeline. viewer.py has the data.

import { merge, panelRoot } from "../kit/dom.js";
import { diagram, headline, requirement } from "./diagram.js";
import { button, el } from "./dom.js";
import { Timeline } from "./timeline.js";

/**
 * @typedef {{ label: string, actual: string, target: string, is_met: boolean, ratio: number | null }} Requirement
 * @typedef {{ story: string, requirements: Requirement[] }} View
 * @typedef {{ label: string, views: Record<string, View>, problems: string[], note: string }} Subject
 * @typedef {{ title: string, language: string, labels: Record<string, string>, subjects: Subject[], advice: string[] }} Spec
 */

/** @param {View} view */
const isViewMet = (view) => view.requirements.every(({ is_met }) => is_met);

/** @param {Subject} subject */
const isSubjectMet = ({ views, problems }) => !problems.length && Object.values(views).every(isViewMet);

/** @param {Subject} subject */
const requirementsOf = ({ views }) => Object.values(views).flatMap((view) => view.requirements);

/** @param {Subject} subject */
function firstMiss({ views }) {
  const scenarios = Object.keys(views);
  return scenarios.find((scenario) => !isViewMet(views[scenario])) ?? scenarios[0];
}

/**
 * @param {string} label
 * @param {{ isMet: boolean, isOpen: boolean }} state
 * @param {() => void} open
 */
function tab(label, { isMet, isOpen }, open) {
  const attributes = { title: label, "aria-pressed": String(isOpen), "data-met": String(isMet) };
  return button([el("i", {}, isMet ? "✓" : "✗"), el("span", {}, label)], open, attributes);
}

class Viewer {
  /**
   * @param {Spec} spec
   * @param {HTMLElement} host
   */
  constructor(spec, host) {
    this.spec = spec;
    this.labels = spec.labels;
    this.subject = spec.subjects.find((subject) => !isSubjectMet(subject)) ?? spec.subjects[0];
    this.scenario = firstMiss(this.subject);
    this.timeline = new Timeline(this);
    this.root = panelRoot("fl-workbench wb-viewer", spec);
    host.replaceChildren(this.root);
    // Redrawing within the callback would resize the panel again, which browsers report as an error.
    this.resizeObserver = new ResizeObserver(() => requestAnimationFrame(() => this.draw()));
    this.resizeObserver.observe(this.root);
    this.draw();
  }

  get view() {
    return this.subject.views[this.scenario];
  }

  /**
   * @param {Subject} subject
   * @param {string} scenario
   */
  #open(subject, scenario) {
    this.subject = subject;
    this.scenario = scenario;
    this.draw();
  }

  draw() {
    this.#render();
    if (this.timeline.measure()) this.#render();
  }

  #render() {
    const { spec, subject, labels } = this;
    const subjectTabs = spec.subjects.map((other) => {
      const state = { isMet: isSubjectMet(other), isOpen: other === subject };
      return tab(other.label, state, () => this.#open(other, firstMiss(other)));
    });
    const scenarioTabs = Object.entries(subject.views).map(([scenario, view]) => {
      const state = { isMet: isViewMet(view), isOpen: scenario === this.scenario };
      return tab(scenario, state, () => this.#open(subject, scenario));
    });
    const views = spec.subjects.flatMap((other) => Object.values(other.views));
    const verdicts = views.map((view) => ({ is_met: isViewMet(view) }));
    const results = requirementsOf(subject);
    const notes = [subject.note, ...spec.advice].filter(Boolean).map((note) => el("li", {}, note));
    merge(this.root, [
      headline(verdicts, labels, this.view.requirements),
      el("div.chips.subjects", { role: "group", "aria-label": spec.title }, subjectTabs),
      el("p.problem", {}, subject.problems.join(" ")),
      el("div.chips", { role: "group", "aria-label": labels.presets }, scenarioTabs),
      el("div.stage", {}, el("p.story", {}, this.view.story), diagram(this), this.timeline.draw()),
      el(
        "div.results",
        {},
        results.map((result) => requirement(result, labels)),
      ),
      notes.length > 0 && el("ul.notes", {}, notes),
    ]);
  }

  close() {
    this.timeline.stop();
    this.resizeObserver.disconnect();
  }
}

/** @param {{ model: { get: (name: "spec") => Spec }, el: HTMLElement }} widget */
export function render({ model, el: host }) {
  const viewer = new Viewer(model.get("spec"), host);
  return () => viewer.close();
}
