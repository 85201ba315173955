"""All warnings go here. Python prints them unless the program configures logging."""

import logging

log = logging.getLogger("holdfast_client")
