name: Feature request
description: Suggest a change or an addition.
labels: [enhancement]
body:
  - type: textarea
    attributes:
      label: What do you want to do?
      description: Describe the task, and how you do it today.
    validations: { required: true }
  - type: textarea
    attributes:
      label: How could Windlass help?
