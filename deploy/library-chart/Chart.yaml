apiVersion: v2
name: windlass-library
description: "The templates that all charts of Windlass share."
type: library
# Never released alone, so this version doesn't change.
version: 0.1.0
