"""The course as a static site: files that any web server can hand out. Python runs in the reader's browser.

    python -m web                                        all of it, into build/site (`make site`)
    python -m web --pages --only 3.2-resilience          one chapter, to look at

1. `pages` makes a page of each chapter. Its cells are run now, and what they show stands in the page. A panel is
   recorded, so that it plays at once. `page/` has what runs in the page: a worker starts Python, and from then on the
   panels answer to everything. `front` makes the front page, `terms` adds definitions, and `search` builds the index.
2. `lite` adds JupyterLite: the chapters and the exercises as notebooks, for writing code.
3. `python` lays the Python that both of them start beside them.
"""
