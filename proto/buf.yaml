version: v2
modules:
  - path: src/main/protobuf
  # Google's files, which pom.xml unpacks from a library.
  - path: target/imports
lint:
  use: [STANDARD]
breaking:
  # What breaks generated code, JSON or the wire.
  use: [PACKAGE]
