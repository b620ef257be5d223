name: Bug report
description: Something doesn't work as documented. Report vulnerabilities privately, in the Security tab.
labels: [bug]
body:
  - type: textarea
    attributes:
      label: What happened, and what did you expect?
    validations: { required: true }
  - type: textarea
    attributes:
      label: Steps to reproduce
    validations: { required: true }
  - type: input
    attributes:
      label: Version and installation
      description: The release or commit, how you run it (make run, Docker Compose or Helm), and the Kubernetes version.
    validations: { required: true }
  - type: textarea
    attributes:
      label: Status and logs
      description: The output of `windlass status` or `make status`, and the relevant logs. Remove tokens and passwords.
      render: text
