// Keeps a widget connected to Python when its script is slow to load.
//
// anywidget 0.11 holds Python's messages until the script has loaded, but gives up after a fixed 2 s. It then draws the
// widget anyway, and drops every message that Python ever sends to it.

/**
 * @typedef {{ on_msg(handler: Function): void, send(data: object): void }} Comm
 * @typedef {{ comm?: Comm, _handle_comm_msg(message: object): Promise<void> }} WidgetModel
 */

/**
 * Call this from `initialize` without awaiting it, because it waits for the widget to be initialized.
 * @param {{ set(values: object): WidgetModel | undefined }} model anywidget's wrapper around the ipywidgets model
 */
export async function reconnectIfLate(model) {
  const widget = model.set({}); // changes nothing, and returns the wrapped model
  if (!widget?.comm) return;
  try {
    // ipywidgets ignores a message that has no method, so this fails only if anywidget has given up.
    await widget._handle_comm_msg({ content: { data: {} } });
  } catch {
    /** @type {WidgetModel} */
    const ipywidgetsBase = Object.getPrototypeOf(widget.constructor.prototype);
    widget.comm.on_msg(ipywidgetsBase._handle_comm_msg.bind(widget));
    // Python may have changed the widget in the meantime.
    widget.comm.send({ method: "request_state" });
  }
}
