// The home screen's illustration: the tour's bug as a message diagram, or its fix once the learner has passed the tour.

import { h } from "./dom.js";

const SHOP_X = 56;
const BANK_X = 290;
const SLOPE = 0.09;  // a message's vertical drop per unit of horizontal distance

function shape(tag, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

const path = (d) => shape("path", { d });
const text = (x, y, label) => shape("text", { x, y }, label);

function lifeline(x, name) {
  const box = shape("rect", { x: x - 50, y: 2, width: 100, height: 32, rx: 8 });
  return shape("g", { class: "fx-lifeline" }, path(`M${x} 34V262`), box, text(x, 23, name));
}

function message(kind, from, to, y, label) {
  const endY = y + Math.abs(to - from) * SLOPE;
  const headDx = Math.sign(from - to) * 9;
  const cross = `M${to - 14} ${endY - 5}l11 11m0 -11l-11 11`;
  const arrowhead = `M${to + headDx} ${endY - 6}L${to} ${endY}l${headDx} 4`;
  const line = [path(`M${from} ${y}L${to} ${endY}`), path(kind === "lost" ? cross : arrowhead)];
  return shape("g", { class: `fx-message fx-${kind}` }, ...line, text((SHOP_X + BANK_X) / 2, y - 3, label));
}

function outcome(kind, y, label) {
  const dot = shape("circle", { cx: BANK_X, cy: y, r: 6 });
  return shape("g", { class: `fx-outcome fx-${kind}` }, dot, text(BANK_X + 14, y + 5, label));
}

export function picture(say, isFixed) {
  const steps = [
    message("sent", SHOP_X, BANK_X - 7, 64, say("picturePay")),
    outcome("sent", 86, say("pictureCharged")),
    message("lost", BANK_X, SHOP_X + 80, 116, say("pictureLost")),
    message("sent", SHOP_X, BANK_X - 7, 174, say("pictureRetry")),
    isFixed ? outcome("fixed", 196, say("pictureSkipped")) : outcome("lost", 196, say("pictureTwice")),
    message("sent", BANK_X, SHOP_X, 226, "OK"),
  ];
  steps.forEach((step, index) => { step.style.animationDelay = `${index * 0.3}s`; });
  const lifelines = [lifeline(SHOP_X, say("pictureShop")), lifeline(BANK_X, say("pictureBank"))];
  const drawing = shape("svg", { viewBox: "0 0 420 264", "aria-hidden": "true" }, ...lifelines, ...steps);
  return h("figure.fx-surface", {}, drawing, h("figcaption.fx-muted", {}, say(isFixed ? "pictureFixed" : "pictureBug")));
}
