version: v2
modules:
  - path: src/main/protobuf
  # Google's files, which pom.xml unpacks from a library.
  - path: target/imports
lint:
  use: [STANDARD]
breaking:
  # What breaks generated code, JSON or the wire. A field may go only if its number and its name stay reserved.
  use: [PACKAGE, FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED, FIELD_NO_DELETE_UNLESS_NAME_RESERVED]
  except: [FIELD_NO_DELETE]
