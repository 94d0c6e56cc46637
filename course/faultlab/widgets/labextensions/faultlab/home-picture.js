// The home screen's illustration: the tour's bug as a message diagram, or its fix once the learner has passed the tour.

import { h } from "./dom.js";

const LEFT = 56;
const RIGHT = 290;
const SLOPE = 0.09;

function shape(tag, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

function lifeline(x, name) {
  return shape("g", { class: "fx-lifeline" },
    shape("path", { d: `M${x} 34V262` }), shape("rect", { x: x - 50, y: 2, width: 100, height: 32, rx: 8 }), shape("text", { x, y: 23 }, name));
}

function message(kind, from, to, y, label) {
  const end = y + Math.abs(to - from) * SLOPE;
  const back = Math.sign(from - to) * 9;
  const tip = kind === "lost" ? `M${to - 14} ${end - 5}l11 11m0 -11l-11 11` : `M${to + back} ${end - 6}L${to} ${end}l${back} 4`;
  return shape("g", { class: `fx-message fx-${kind}` },
    shape("path", { d: `M${from} ${y}L${to} ${end}` }), shape("path", { d: tip }), shape("text", { x: (LEFT + RIGHT) / 2, y: y - 3 }, label));
}

function outcome(kind, y, label) {
  return shape("g", { class: `fx-outcome fx-${kind}` }, shape("circle", { cx: RIGHT, cy: y, r: 6 }), shape("text", { x: RIGHT + 14, y: y + 5 }, label));
}

export function picture(say, isFixed) {
  const steps = [
    message("sent", LEFT, RIGHT - 7, 64, say("picturePay")),
    outcome("sent", 86, say("pictureCharged")),
    message("lost", RIGHT, LEFT + 80, 116, say("pictureLost")),
    message("sent", LEFT, RIGHT - 7, 174, say("pictureRetry")),
    isFixed ? outcome("fixed", 196, say("pictureSkipped")) : outcome("lost", 196, say("pictureTwice")),
    message("sent", RIGHT, LEFT, 226, "OK"),
  ];
  steps.forEach((step, index) => { step.style.animationDelay = `${index * 0.3}s`; });
  const drawing = shape("svg", { viewBox: "0 0 420 264", "aria-hidden": "true" }, lifeline(LEFT, say("pictureShop")), lifeline(RIGHT, say("pictureBank")), ...steps);
  return h("figure", {}, drawing, h("figcaption.fx-muted", {}, say(isFixed ? "pictureFixed" : "pictureBug")));
}
