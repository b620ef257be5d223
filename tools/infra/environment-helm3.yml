# Helm 3 needs its own environment, because its package has the same name as that of Helm 4.
channels:
  - conda-forge
dependencies:
  - kubernetes-helm=3.19.0
