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
  # api.binpb has no go_package, and buf takes its addition for a change. Remove this line when you record the next release.
  except: [FILE_SAME_GO_PACKAGE]
