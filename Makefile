# Every target is one command that also works without make.
LAB = python3 -m lab

.PHONY: help demo test test-all lint unit browser sanity build contract hosts molecule bench docs schema-docs clean

help: ## show this
	@sed -n 's/^\([a-z-]*\)[a-z -]*: ## /\1\t/p' $(MAKEFILE_LIST)

demo: ## deploy a cluster on six container hosts and print a query; with the real daemons: make demo IMAGES=docker.io/apache
	$(LAB) demo $(if $(IMAGES),--images $(IMAGES))

test: ## lint, unit tests of the Python code, and a deployment on container hosts
	$(LAB) test --suite quick

test-all: ## the other stages: unit tests with Ansible, sanity, build, contract, hosts, and the other Molecule scenarios
	$(LAB) test --suite rest

lint unit browser sanity build contract hosts: ## run one stage of the tests: lint, unit, browser, sanity, build, contract or hosts
	$(LAB) test $@

molecule: ## all Molecule scenarios, or one: make molecule SCENARIO=standalone
	$(LAB) test $(if $(SCENARIO),--scenario $(SCENARIO),molecule)

bench: ## compare deployment times with other tools, and update docs/measurements.md
	$(LAB) tool python -m bench

docs: ## the reference of modules and roles, into build/docs
	$(LAB) docs

schema-docs: ## generate docs/configuration.md, docs/inputs.md and the roles' README.md
	$(LAB) tool python docs/generate.py

clean: ## remove everything that the other targets created
	$(LAB) clean
