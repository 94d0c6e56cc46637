# `make help` lists the targets. Everything runs in .venv, and each target first installs what it needs there.

PYTHON ?= python3
VENV := .venv
UV ?= $(VENV)/bin/uv
RUN := PATH="$(CURDIR)/$(VENV)/bin:$$PATH" $(VENV)/bin/python
# The shell may set these for other projects. They can break Python before faultlab_launcher gets to drop them.
unexport PYTHONHOME PYTHONPATH PYTHONPLATLIBDIR PYTHONEXECUTABLE PYTHONINSPECT PYTHONWARNINGS

# Set with `make lab LANGUAGE=ru`. gettext's LANGUAGE environment variable, such as "ru_RU:en", works too.
WANTED := $(or $(if $(filter command line,$(origin LANGUAGE)),$(LANGUAGE)),$(FAULTLAB_LANGUAGE),$(LANGUAGE),$(LC_ALL),$(LC_MESSAGES),$(LANG))
READER := $(if $(filter ru%,$(WANTED)),ru,en)

# Command-line options. For example, `make test` takes TESTS=tests/unit, PYTEST="-x -k breaker", or SHARD=2/4.
TESTS ?=
PYTEST ?=
SHARD ?=
GATES ?=
SITE ?=
NAME ?=
PICTURES ?=
SCENARIO ?=
TOPIC ?=
WITH ?=
MUTANTS ?=
BENCH ?=

.DEFAULT_GOAL := help
.PHONY: help lab setup setup-lab setup-test test test-course test-grading test-servers test-browser test-rest test-all thorough quick panel gates mutants bench build messages site reference student-wheel lint format lock set-repository clean
.DELETE_ON_ERROR:

help: ## List the available commands.
	@awk -F':.*## ' '/^[a-z-]+:.*## / {printf "  make %-15s %s\n", $$1, $$2}' $(firstword $(MAKEFILE_LIST))
	@echo 'More options: make setup PYTHON=python3.15, make test PYTEST="-x", make mutants MUTANTS="--package autograder".'

lab: setup-lab ## Open the course in JupyterLab. Set LANGUAGE=en or LANGUAGE=ru to override your locale.
	@PATH="$(CURDIR)/$(VENV)/bin:$$PATH" faultlab --language $(READER) lab -- $(LAB)

setup: setup-test ## Install everything that a contributor needs, including Node.js and the JavaScript linters.
	@$(RUN) -m tests.javascript install

setup-lab: ## Install only what a learner needs, without opening the course.
	@$(call install)

setup-test:
	@$(call install,--dev)

install = export FAULTLAB_LANGUAGE=$(READER); for python in "$(PYTHON)" $(VENV)/bin/python; do \
	  if "$$python" -c 'import sys; sys.exit(sys.version_info < (3, 14))' 2>/dev/null; then exec "$$python" install.py $1; fi; \
	done; \
	found=$$("$(PYTHON)" --version 2>&1) || found='missing or not working'; \
	echo "Faultlab needs Python 3.14 or newer, but \"$(PYTHON)\" is $$found. Run the command again with PYTHON=/path/to/python." >&2; exit 1

# tests/runner divides the files among the workers. For a debugger, set PYTEST=-n0.
SIDE_BY_SIDE := -n auto --maxprocesses 4 -q --progress -o console_output_style=classic $(if $(SHARD),--shard $(SHARD))

# $(call run_tier,TIER,OPTIONS) runs a tier of tests/runner/tiers.py. OPTIONS are for tests/chromium.py.
run_tier = FAULTLAB_CHROMIUM=$$($(RUN) tests/chromium.py $2); export FAULTLAB_CHROMIUM; \
	if [ -n "$$FAULTLAB_CHROMIUM" ]; then browser=; \
	elif [ "$$CI" = true ]; then echo "The browser tests need Chromium. Install it and try again." >&2; exit 1; \
	else browser=--without-browser; fi; \
	$(RUN) -m pytest --tier $1 $$browser $(SIDE_BY_SIDE) $(PYTEST) $(TESTS)

test: setup-test ## Run the fast tests, in about five minutes. Set TESTS=tests/unit to run everything under a path instead.
	@$(call run_tier,auto,$(if $(TESTS),,--no-download))

test-course: setup-test ## Run the slow tests of the simulator, models, checks, panels, and notebooks.
	@$(call run_tier,course)

test-grading: setup-test ## Run the slow tests of the grader, the sandbox, and data from earlier releases.
	@$(call run_tier,grading)

test-servers: setup-test ## Run the slow tests of the labs' servers, the hub, and installation.
	@$(call run_tier,servers)

test-browser: setup-test ## Run the slow tests of JupyterLab, the panels, and the site in a browser.
	@$(call run_tier,browser)

test-rest: setup-test ## Run all four of the above, which is everything that `make test` leaves out.
	@$(call run_tier,rest)

test-all: setup-test ## Run both the fast tests and the rest.
	@$(call run_tier,all)

thorough: ## Run every case of every test before a release. This takes more than an hour.
	@FAULTLAB_THOROUGH=1 $(MAKE) --no-print-directory test-all

quick: setup-test ## Run the tests nearest to your changes, for up to a minute. Set TOPIC=breaker to test one topic instead.
	@$(RUN) tests/touched.py "$(TOPIC)" $(PYTEST)

# Expands to an option and its shell-quoted value, so that WITH="steps=[write('A')]" stays one argument.
option = $(if $2,$1 '$(subst ','\'',$2)')

panel: setup ## Preview a panel, such as NAME=quorum. Add PICTURES=build SCENARIO=all to take screenshots.
	@$(RUN) tests/workshop.py '$(NAME)' $(call option,--with,$(WITH)) $(call option,--pictures,$(PICTURES)) \
	  $(call option,--scenario,$(SCENARIO))

gates: setup-lab ## Verify that the checks reject wrong solutions and accept correct ones.
	@$(RUN) -m autograder.calibration.mutation --mechanical 25 $(GATES)

mutants: setup-test ## Inject bugs into the code and count how many the tests catch. This takes hours.
	@$(RUN) tests/mutants.py $(MUTANTS)

bench: setup-test ## Run the benchmarks. Set BENCH=simulator to run only one.
	@FAULTLAB_CHROMIUM=$$($(RUN) tests/chromium.py) $(RUN) tests/bench/run.py $(BENCH)

build: setup-lab ## Generate the notebooks from course/src and solutions.
	@$(RUN) -m faultlab.authoring.build

messages: setup-lab ## Add new strings to the Russian catalogs, and delete unused ones.
	@$(RUN) tests/messages.py

site: setup-lab ## Build the static site in build/site. For one chapter, set SITE="--pages --only 3.2-resilience".
	@$(RUN) -m web $(SITE)

reference: setup-lab ## Build the API reference, and the front page that it links to, in build/site.
	@$(RUN) -m web --pages --only index --reference
	@echo 'Open build/site/reference/index.html in a browser.'

student-wheel: setup-lab ## Build a wheel without solutions in build/student, for students to install.
	@$(RUN) install.py --student-wheel build/student

lint: setup-test ## Check style and types, and verify that the generated notebooks are up to date.
	@$(RUN) -m ruff check --quiet --output-format concise .
	@$(RUN) -m ruff format --check --quiet --output-format concise .
	@$(RUN) -m tests.javascript check
	@$(RUN) tests/typecheck.py
	@$(RUN) -m faultlab.authoring.build --check

format: setup-test ## Format the Python files and the new JavaScript files.
	@$(RUN) -m ruff format --quiet .
	@$(RUN) -m tests.javascript format

# requirements.txt has a learner's packages. requirements-dev.txt adds a contributor's, and requirements-hub.txt adds
# a class server's. binder/requirements.txt repeats a learner's without hashes, which pip can't combine with `-e .`.
COMPILE := $(UV) pip compile pyproject.toml --universal --python-version 3.14 --generate-hashes --no-header --quiet
ON_TOP = -c requirements.txt $$(sed -n 's/^\([a-z0-9-]*\)==.*/--no-emit-package=\1/p' requirements.txt)

lock: setup-lab ## Update the lock files after changing a dependency.
	@$(COMPILE) --extra lab --extra build -o requirements.txt
	@$(COMPILE) --all-extras $(ON_TOP) -o requirements-dev.txt
	@$(COMPILE) --extra hub $(ON_TOP) -c requirements-dev.txt --no-annotate -o requirements-hub.txt
	@{ echo '# Generated by `make lock`.'; sed -n 's/^\([a-z0-9].*\) \\$$/\1/p' requirements.txt; echo '-e .'; } > binder/requirements.txt
	@for list in 'tools --universal --python-version 3.14' 'wheels --python-version 3.14'; do set -- $$list; name=$$1; shift; \
	  $(UV) pip compile web/$$name.in -c requirements.txt --no-deps "$$@" --generate-hashes --no-header --no-annotate \
	    --quiet -o web/$$name.txt || exit 1; \
	done
	@$(UV) pip compile web/reference.in --universal --python-version 3.14 --generate-hashes --no-header --no-annotate --quiet \
	  $(ON_TOP) -o web/reference.txt
	@$(RUN) -m tests.javascript lock

set-repository: setup-lab ## Set the repository's public address to URL and rebuild the notebooks. See docs/publishing.md.
	@$(RUN) -m faultlab.authoring.badge "$(URL)"
	@$(RUN) -m faultlab.authoring.build

clean: ## Delete .venv, build output, and caches, but keep work/, grading/, build/source/, and its backup, build/earlier/.
	@rm -rf $(VENV) $(filter-out build/source build/earlier,$(wildcard build/*)) .mypy_cache .pytest_cache .ruff_cache .hypothesis
	@find . -name __pycache__ -type d -prune -exec rm -rf {} +
