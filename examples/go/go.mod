module example

go 1.25.0

require holdfast.invalid/client v0.0.0

replace holdfast.invalid/client => ../../client/go
