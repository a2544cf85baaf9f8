# Machines for the tests of the manager: Debian hosts in network namespaces. It needs no plugin. To try it as root:
#
#   testing/system-tests/hosts try 0      # prints the folder
#   ./relais manager create --group lyon --module testing/system-tests/terraform --var folder=FOLDER --install

variable "group" {
  type = string
}

variable "names" {
  type = set(string)
}

variable "ssh_public_key" {
  type = string
}

variable "folder" {
  description = "Of testing/system-tests/hosts."
  type        = string
}

variable "zone" {
  description = "Another zone needs other machines, as in a cloud."
  default     = "here"
}

variable "before" {
  description = "A command that runs before each machine is created. Tests use it to cause failures."
  default     = "true"
}

locals {
  numbers = { for name in var.names : name => trimprefix(name, "${var.group}-") - 1 }
  network = "198.18.${trimspace(file("${var.folder}/net"))}"
}

resource "terraform_data" "host" {
  for_each = local.numbers
  triggers_replace = {
    HOSTS  = abspath("${path.module}/../hosts")
    FOLDER = var.folder
    NUMBER = each.value
    KEY    = var.ssh_public_key
    ZONE   = var.zone
  }

  provisioner "local-exec" {
    command     = "(${var.before}) && \"$HOSTS\" create \"$FOLDER\" $NUMBER \"$KEY\""
    environment = self.triggers_replace
    quiet       = true
  }

  provisioner "local-exec" {
    when        = destroy
    command     = "\"$HOSTS\" delete \"$FOLDER\" $NUMBER"
    environment = self.triggers_replace
    quiet       = true
  }
}

output "instances" {
  value = {
    for name, number in local.numbers : name => {
      id              = terraform_data.host[name].id
      host            = "root@${local.network}.${10 + number}"
      address         = "${local.network}.${10 + number}"
      cluster_address = "${local.network}.${10 + number}"
    }
  }
}
