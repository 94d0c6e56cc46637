"""Build the course as a static site that any web server can host. Python runs in the reader's browser.

    python -m web                                        the whole site, into build/site (`make site`)
    python -m web --pages --only 3.2-resilience          one chapter's page, for a quick look

1. `pages` runs each chapter and writes a page with its outputs. Panels are recorded, so they play before Python has
   started. `front` builds the front page, `terms` adds definitions, and `page/` has the templates, scripts, and styles.
2. `search` indexes the pages.
3. `python` builds the Python runtime that pages and notebooks share.
4. `lite` adds JupyterLite, which opens chapters and exercises as notebooks.
5. `reference` builds the API reference from `docs/reference`, with Sphinx.
6. `versioning` renames the script folders, so that a browser's cache can't mix two deployments.
"""
