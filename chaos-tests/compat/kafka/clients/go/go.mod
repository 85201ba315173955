module holdfast.io/kafka-clients

go 1.25.0

require (
	github.com/IBM/sarama v1.60.1
	github.com/segmentio/kafka-go v0.4.50
	github.com/twmb/franz-go v1.21.5
)
