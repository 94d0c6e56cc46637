# `make help` lists what there is. Everything runs in .venv, which `make setup` makes and every other target asks for.

PYTHON ?= python3
VENV := .venv
UV ?= $(VENV)/bin/uv
RUN := PATH="$(CURDIR)/$(VENV)/bin:$$PATH" $(VENV)/bin/python

# `make lab LANGUAGE=ru`. The environment may hold LANGUAGE too (gettext's list of languages, "ru_RU:en"): it means the same.
WANTED := $(or $(if $(filter command line,$(origin LANGUAGE)),$(LANGUAGE)),$(FAULTLAB_LANGUAGE),$(LANGUAGE),$(LC_ALL),$(LC_MESSAGES),$(LANG))
READER := $(if $(filter ru%,$(WANTED)),ru,en)

# What `make test` runs: TESTS=tests/unit, PYTEST="-x -k breaker".
TESTS ?=
PYTEST ?=
GATES ?=
SITE ?=
NAME ?=
PICTURES ?=
SCENARIO ?=
TOPIC ?=
WITH ?=
MUTANTS ?=

.DEFAULT_GOAL := help
.PHONY: help lab setup test thorough quick panel gates mutants bench build site lint lock set-repository clean
.DELETE_ON_ERROR:

help: ## List the commands.
	@awk -F':.*## ' '/^[a-z-]+:.*## / {printf "  make %-15s %s\n", $$1, $$2}' $(firstword $(MAKEFILE_LIST))
	@echo 'Options: PYTHON=python3.12 (set-up), LANGUAGE=ru|en (lab), TESTS=tests/unit PYTEST="-x" (test).'

lab: setup ## Open the course in JupyterLab, in Russian or English: LANGUAGE=ru|en, else as the locale says.
	@PATH="$(CURDIR)/$(VENV)/bin:$$PATH" faultlab --language $(READER) lab -- $(LAB)

setup: ## Make or refresh .venv from the hash-locked requirements.txt; does nothing when it is up to date.
	@for python in "$(PYTHON)" $(VENV)/bin/python; do \
	  if "$$python" -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then exec "$$python" install.py; fi; \
	done; \
	found=$$("$(PYTHON)" --version 2>&1) || found='none that starts'; \
	echo "Python 3.11 or newer is needed, and \"$(PYTHON)\" is $$found: make PYTHON=<path to one>" >&2; exit 1

# Two workers share the files out (tests/conftest.py says how); PYTEST=-n0 runs all in one, for a debugger.
SIDE_BY_SIDE := -n auto --maxprocesses 4 --no-loadscope-reorder

test: setup ## Run the tests; TESTS=tests/unit for some of them.
	@FAULTLAB_CHROMIUM=$$($(RUN) tests/chromium.py); export FAULTLAB_CHROMIUM; \
	if [ -n "$$FAULTLAB_CHROMIUM" ]; then $(RUN) -m pytest $(SIDE_BY_SIDE) $(PYTEST) $(TESTS); \
	elif [ "$$CI" = true ]; then echo 'No Chromium was found and none could be had, so the browser tests cannot run.' >&2; exit 1; \
	else $(RUN) -m pytest $(SIDE_BY_SIDE) -m 'not browser' $(PYTEST) $(TESTS); status=$$?; \
	  echo 'Not tested: the notebooks and panels in a browser, because no Chromium was found and none could be had.'; \
	  exit $$status; fi

thorough: ## Run every test and every example of it, before a release: both languages, all wrong implementations (hours).
	@FAULTLAB_THOROUGH=1 $(MAKE) --no-print-directory test

quick: setup ## Run the quick tests of what was changed, or of one topic: TOPIC=breaker. Under a minute.
	@$(RUN) tests/touched.py "$(TOPIC)" $(PYTEST)

# An option with its value as one word of the shell, whatever is in it: WITH="steps=[write('A')]".
option = $(if $2,$1 '$(subst ','\'',$2)')

panel: setup ## Open one panel, made anew at each change: NAME=quorum; PICTURES=build SCENARIO=all takes pictures instead.
	@$(RUN) tests/workshop.py '$(NAME)' $(call option,--with,$(WITH)) $(call option,--pictures,$(PICTURES)) \
	  $(call option,--scenario,$(SCENARIO))

gates: setup ## Hold every check to the wrong and right implementations: kill, false-alarm and flake rates.
	@$(RUN) -m autograder.gates $(GATES)

mutants: setup ## Plant small mistakes in the package and count those that the tests notice (hours): MUTANTS="--package autograder".
	@$(RUN) tests/mutants.py $(MUTANTS)

bench: setup ## Measure ratios against peers, each in one run.
	@status=0; for script in tests/bench/bench_*.py; do \
	  [ -e "$$script" ] || { echo 'There is no tests/bench/bench_*.py yet.'; exit 0; }; \
	  echo "== $$script"; FAULTLAB_CHROMIUM=$$($(RUN) tests/chromium.py) $(RUN) "$$script" || status=1; \
	done; exit $$status

build: setup ## Build the notebooks of course/ and exercises/ from course/src and solutions.
	@$(RUN) -m faultlab.build

# JavaScript: names that nobody has defined, imports that nobody uses or exports (.oxlintrc.json).
SCRIPTS := course/faultlab/widgets tests web

site: setup ## Build the course as a static site, in build/site: SITE="--pages --only 3.2-resilience" for a part of it.
	@$(RUN) -m web $(SITE)

lint: setup ## Check the style and the types of the code, and that the built notebooks are fresh.
	@$(RUN) -m ruff check --quiet --output-format concise .
	@$(RUN) -m ruff format --check --quiet --output-format concise .
	@$(VENV)/bin/oxlint --format unix $(SCRIPTS)
	@$(RUN) tests/typecheck.py
	@$(RUN) -m faultlab.build --check

lock: setup ## Lock the requirements of pyproject.toml with their hashes.
	@$(UV) pip compile pyproject.toml --all-extras --universal --python-version 3.11 --generate-hashes \
	  --no-header --quiet -o requirements.txt
	@for list in 'tools --universal --python-version 3.11' 'wheels --python-version 3.14'; do set -- $$list; name=$$1; shift; \
	  $(UV) pip compile web/$$name.in -c requirements.txt --no-deps "$$@" --generate-hashes --no-header --no-annotate \
	    --quiet -o web/$$name.txt || exit 1; \
	done

set-repository: setup ## Write the repository's public address wherever it stands, and build what shows it: URL=https://...
	@$(RUN) -m faultlab.badge "$(URL)"
	@$(RUN) -m faultlab.build

clean: ## Remove what set-up, builds and tests leave behind; work/ and grading/ stay.
	@rm -rf $(VENV) build .mypy_cache .pytest_cache .ruff_cache .hypothesis
	@find . -name __pycache__ -type d -prune -exec rm -rf {} +
