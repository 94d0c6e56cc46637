// Hides nbgrader's menu, buttons, and side panel from a solo learner, until they ask for them in the Settings menu.

import { config, jupyter, post, translator } from "./host.js";

const COMMAND = "faultlab:show-instructor-tools";
const HIDING_CLASS = "fx-no-instructor-tools";

export async function install(mainMenu, palette) {
  if (config.role !== "solo") return;
  const { app } = jupyter;
  const isShown = () => !document.body.classList.contains(HIDING_CLASS);
  document.body.classList.add(HIDING_CLASS);
  // If the course's settings are broken, whoever is fixing them may need the tools.
  const preference = post("tools").catch(() => ({ show: true }));
  const [say, { show }] = await Promise.all([translator(config.language), preference, app.restored]);
  const menu = mainMenu?.menus.find(({ id }) => id === "jp-mainmenu-nbgrader");
  // Let other plugins add their items while they can still find the menu.
  await new Promise((resolve) => setTimeout(resolve));

  function setShown(shown) {
    document.body.classList.toggle(HIDING_CLASS, !shown);
    if (menu && shown) mainMenu.addMenu(menu);
    else if (menu) mainMenu.removeMenu(menu);
    if (!shown && document.getElementById("nbgrader-create_assignemnt")?.offsetParent) app.shell.collapseRight();
  }

  setShown(show);
  app.commands.addCommand(COMMAND, {
    label: say("instructorTools"),
    isToggled: isShown,
    execute() {
      setShown(!isShown());
      return post("tools", { show: isShown() });
    },
  });
  mainMenu?.settingsMenu.addGroup([{ command: COMMAND }], 0);
  palette?.addItem({ command: COMMAND, category: "Faultlab" });
}
