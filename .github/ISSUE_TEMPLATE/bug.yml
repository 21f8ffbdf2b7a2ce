name: Something does not work
description: Catga does something else than its documentation says.
labels: [bug]
body:
  - type: textarea
    id: what
    attributes:
      label: What happens, and what did you expect?
      description: Include the complete error message. For a vulnerability, use the form that SECURITY.md describes.
    validations:
      required: true
  - type: textarea
    id: how
    attributes:
      label: How can we see it ourselves?
      description: The best description is a small program.
      render: csharp
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Which packages and versions do you use?
      placeholder: Catga.Cluster 0.1.0, .NET 11.0.0, Debian 12
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: The log
      description: For a problem of a cluster, include the log of every node. Remove secrets first.
