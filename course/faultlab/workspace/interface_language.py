"""The language of JupyterLab's own menus and dialogs."""

import os

LOCALES = {"en": "en", "ru": "ru_RU"}


def follow_course_language() -> None:
    """Make `FAULTLAB_LANGUAGE` this server's default language. A choice in Settings → Language still wins.

    JupyterLab's default is the system locale, and it has no option to change that. Setting `LANG` would affect
    kernels, and works only if the system has that locale. A settings override leaves most menus in English, because
    the server ignores overrides when it translates them."""
    from jupyterlab_server import settings_utils, translations_handler

    if locale := LOCALES.get(os.environ.get("FAULTLAB_LANGUAGE", "")):
        settings_utils.SYS_LOCALE = translations_handler.SYS_LOCALE = locale
