# Every target is one command that also works without make.
LAB = python3 -m lab

.PHONY: help demo test test-ci test-all lint unit browser sanity build contract hosts molecule bench docs schema-docs clean

help: ## show this
	@sed -n 's/^\([a-z-]*\)[a-z -]*: ## /\1\t/p' $(MAKEFILE_LIST)

demo: ## deploy a cluster on six container hosts and print a query; with the real daemons: make demo IMAGES=docker.io/apache
	$(LAB) demo $(if $(IMAGES),--images $(IMAGES))

test: ## lint, unit tests of the Python code, and a deployment on container hosts
	$(LAB) test quick

test-ci: ## the further tests of .ci/run; every playbook runs once
	$(LAB) test ci

test-all: ## every pack of tests, for several hours, or some: make test-all PACKS="hosts molecule:chaos"
	$(LAB) test --keep-going $(PACKS)

lint unit browser sanity build contract hosts: ## one pack of tests: lint, unit, browser, sanity, build, contract or hosts
	$(LAB) test $@

molecule: ## all Molecule scenarios, or one: make molecule SCENARIO=standalone
	$(LAB) test molecule$(if $(SCENARIO),:$(SCENARIO))

bench: ## compare deployment times with other tools, and update docs/measurements.md
	$(LAB) tool python -m bench

docs: ## the reference of modules and roles, into build/docs
	$(LAB) docs

schema-docs: ## generate docs/configuration.md, docs/inputs.md, the roles' README.md and the dashboards
	$(LAB) tool python generators/generate.py

clean: ## remove everything that the other targets created
	$(LAB) clean
