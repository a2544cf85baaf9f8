package io.relais.cli.screens;

/// The strings of the terminal UI, in English, French and Spanish.
enum Text {
  KEYS_CHOOSE(
      "Up/Down: move  Enter: choose  Esc: back",
      "Haut/Bas : déplacer  Entrée : choisir  Échap : retour",
      "Arriba/Abajo: mover  Intro: elegir  Esc: volver"),
  KEYS_ASK(
      "Enter: accept  Esc: back",
      "Entrée : valider  Échap : retour",
      "Intro: aceptar  Esc: volver"),
  KEYS_WAIT(
      "Working ...  Ctrl-C: interrupt and quit",
      "En cours ...  Ctrl-C : interrompre et quitter",
      "En curso ...  Ctrl-C: interrumpir y salir"),
  KEYS_SCROLL(
      "-- lines %s-%s of %s. Left/Right: previous/next page --",
      "-- lignes %s-%s sur %s. Gauche/Droite : changer de page --",
      "-- líneas %s-%s de %s. Izquierda/Derecha: cambiar de página --"),
  TOO_SMALL(
      "This terminal is too small. Enlarge it to %sx%s, or press Ctrl-C and see `relais manager --help`.",
      "Ce terminal est trop petit. Agrandissez-le à %sx%s, ou faites Ctrl-C et voyez `relais manager --help`.",
      "Este terminal es demasiado pequeño. Amplíelo a %sx%s, o pulse Ctrl-C y consulte `relais manager --help`."),
  BACK("Back", "Retour", "Volver"),
  CANCEL("Cancel", "Annuler", "Cancelar"),
  CONTINUE("Continue", "Continuer", "Continuar"),
  QUIT("Quit", "Quitter", "Salir"),
  WAIT("One moment ...", "Un instant ...", "Un momento ..."),
  LANGUAGE("Language", "Langue", "Idioma"),
  GROUPS("Groups", "Groupes", "Grupos"),
  NO_GROUPS(
      "There are no groups yet. A group is one broker with one or more instances.",
      "Il n'y a pas encore de groupe. Un groupe est un broker formé d'une ou de plusieurs instances.",
      "Todavía no hay grupos. Un grupo es un bróker con una o varias instancias."),
  CHOOSE_GROUP(
      "Choose a group, or create one.",
      "Choisissez un groupe, ou créez-en un.",
      "Elija un grupo o cree uno."),
  NEW_GROUP("New group", "Nouveau groupe", "Nuevo grupo"),
  ASK_NAME(
      "What is the name of the group?", "Quel est le nom du groupe ?", "¿Cómo se llama el grupo?"),
  NAME_TAKEN(
      "Another group has this name.",
      "Un autre groupe porte ce nom.",
      "Otro grupo ya tiene este nombre."),
  WRONG_NAME(
      "Use up to 40 letters (a-z), digits, - and _. Begin with a letter or digit.",
      "Utilisez jusqu'à 40 lettres (a-z), chiffres, - et _. Commencez par une lettre ou un chiffre.",
      "Use hasta 40 letras (a-z), cifras, - y _. Empiece por una letra o una cifra."),
  ASK_WHERE("Where should it run?", "Où doit-il tourner ?", "¿Dónde debe ejecutarse?"),
  LOCAL("On this machine", "Sur cette machine", "En esta máquina"),
  SCALEWAY(
      "On new machines at Scaleway (billed to your account)",
      "Sur de nouvelles machines chez Scaleway (payantes)",
      "En máquinas nuevas de Scaleway (de pago)"),
  SSH(
      "On my own hosts, over SSH",
      "Sur mes propres hôtes, par SSH",
      "En mis propios servidores, por SSH"),
  TERRAFORM(
      "On machines from my own Terraform module",
      "Sur des machines de mon propre module Terraform",
      "En máquinas de mi propio módulo de Terraform"),
  ASK_ZONE(
      "In which zone? You cannot change it later.",
      "Dans quelle zone ? Ce choix est définitif.",
      "¿En qué zona? No podrá cambiarla después."),
  ASK_TYPE(
      "Which type of machine? The default is a small one. Sizes and prices:\nhttps://www.scaleway.com/en/pricing/virtual-instances/",
      "Quel type de machine ? Le type proposé est petit. Tailles et prix :\nhttps://www.scaleway.com/en/pricing/virtual-instances/",
      "¿Qué tipo de máquina? El tipo propuesto es pequeño. Tamaños y precios:\nhttps://www.scaleway.com/en/pricing/virtual-instances/"),
  OTHER_MACHINES(
      "Change the machine settings",
      "Modifier les réglages des machines",
      "Cambiar los ajustes de las máquinas"),
  ASK_MODULE(
      "Which folder contains the module?",
      "Quel dossier contient le module ?",
      "¿Qué carpeta contiene el módulo?"),
  ASK_VARIABLES(
      "Which variables does the module need, if any? Example: region=eu size=small",
      "De quelles variables le module a-t-il besoin ? Exemple : region=eu size=small",
      "¿Qué variables necesita el módulo? Ejemplo: region=eu size=small"),
  WRONG_VARIABLES(
      "Write each as name=value, without spaces or commas in it.",
      "Écrivez chacune sous la forme nom=valeur, sans espace ni virgule.",
      "Escriba cada una como nombre=valor, sin espacios ni comas."),
  ASK_SOFTWARE(
      "What should run there? If unsure, choose the first option.",
      "Que faut-il y installer ? Dans le doute, prenez le premier choix.",
      "¿Qué hay que instalar? En caso de duda, elija la primera opción."),
  CONTAINER("Relais in a container", "Relais dans un conteneur", "Relais en un contenedor"),
  SERVICE("Relais as a service", "Relais comme service", "Relais como servicio"),
  EMQX("EMQX in a container", "EMQX dans un conteneur", "EMQX en un contenedor"),
  MOSQUITTO(
      "Mosquitto in a container", "Mosquitto dans un conteneur", "Mosquitto en un contenedor"),
  ASK_KEY(
      "Which file contains the private SSH key? Leave this empty to use your usual keys.",
      "Quel fichier contient la clé privée SSH ? Laissez vide pour utiliser vos clés habituelles.",
      "¿Qué archivo contiene la clave privada SSH? Déjelo vacío para usar sus claves habituales."),
  ASK_HOST(
      "Which host? Example: root@10.0.0.1",
      "Quel hôte ? Exemple : root@10.0.0.1",
      "¿Qué servidor? Ejemplo: root@10.0.0.1"),
  ASK_HOSTS(
      "Which hosts? Each gets one instance. Example: root@10.0.0.1, admin@mqtt2",
      "Quels hôtes ? Chacun reçoit une instance. Exemple : root@10.0.0.1, admin@mqtt2",
      "¿Qué servidores? Cada uno recibe una instancia. Ejemplo: root@10.0.0.1, admin@mqtt2"),
  NO_HOSTS(
      "Name at least one host.", "Indiquez au moins un hôte.", "Indique al menos un servidor."),
  ASK_DASHBOARD(
      "Who should reach the dashboard and the API?",
      "Qui doit pouvoir joindre le tableau de bord et l'API ?",
      "¿Quién debe poder acceder al panel y a la API?"),
  DASHBOARD_TUNNEL(
      "Only the manager, through SSH",
      "Seulement le gestionnaire, par SSH",
      "Solo el gestor, por SSH"),
  DASHBOARD_HTTPS("The network, with HTTPS", "Le réseau, en HTTPS", "La red, con HTTPS"),
  ASK_NETWORKS(
      "Which networks should the firewall admit to the dashboard? Example: 203.0.113.0/24\nFor the whole internet: 0.0.0.0/0",
      "Quels réseaux le pare-feu doit-il admettre au tableau de bord ? Exemple : 203.0.113.0/24\nPour tout Internet : 0.0.0.0/0",
      "¿Qué redes debe admitir el cortafuegos al panel? Ejemplo: 203.0.113.0/24\nPara todo Internet: 0.0.0.0/0"),
  WRONG_NETWORKS(
      "Name at least one network, and write each like 203.0.113.0/24.",
      "Indiquez au moins un réseau, sous la forme 203.0.113.0/24.",
      "Indique al menos una red, con la forma 203.0.113.0/24."),
  ASK_COUNT(
      "How many new instances?\nA Relais cluster needs three in total to survive the loss of one.",
      "Combien de nouvelles instances ?\nIl en faut trois en tout pour qu'un cluster Relais survive à une panne.",
      "¿Cuántas instancias nuevas?\nUn clúster de Relais necesita tres en total para soportar la pérdida de una."),
  ASK_PACKAGE(
      "Which archive or image from `relais package`? Leave this empty to install the version of this program.",
      "Quelle archive ou image de `relais package` ? Laissez vide pour installer la version de ce programme.",
      "¿Qué archivo o imagen de `relais package`? Déjelo vacío para instalar la versión de este programa."),
  NO_SUCH_FILE(
      "There is no file or folder '%s'.",
      "Le fichier ou dossier « %s » n'existe pas.", "No existe el archivo o la carpeta «%s»."),
  SUDO_PASSWORD(
      "Password for sudo on the hosts:",
      "Mot de passe de sudo sur les hôtes :",
      "Contraseña de sudo en los servidores:"),
  ADMIN_PASSWORD("Password for admin:", "Mot de passe d'admin :", "Contraseña de admin:"),
  COLUMNS(
      "NAME,STATE,VERSION,ROLE,CLIENTS,ADDRESS",
      "NOM,ÉTAT,VERSION,RÔLE,CLIENTS,ADRESSE",
      "NOMBRE,ESTADO,VERSIÓN,ROL,CLIENTES,DIRECCIÓN"),
  GROUP_FILE("Settings: %s", "Réglages : %s", "Ajustes: %s"),
  ADD("Add instances", "Ajouter des instances", "Añadir instancias"),
  INSTALL("Install or repair", "Installer ou réparer", "Instalar o reparar"),
  UPGRADE("Upgrade the group", "Mettre à jour le groupe", "Actualizar el grupo"),
  DATA(
      "Back up, restore or recover",
      "Sauvegarder, restaurer ou récupérer",
      "Guardar, restaurar o recuperar"),
  BACKUP("Take a backup", "Faire une sauvegarde", "Hacer una copia de seguridad"),
  RESTORE("Restore a backup", "Restaurer une sauvegarde", "Restaurar una copia de seguridad"),
  RECOVER(
      "Recover after losing most hosts",
      "Récupérer après la perte de la plupart des hôtes",
      "Recuperar tras perder la mayoría de los servidores"),
  ASK_BACKUP("Which backup?", "Quelle sauvegarde ?", "¿Qué copia de seguridad?"),
  OTHER_FILE("Another file", "Un autre fichier", "Otro archivo"),
  ASK_PASSPHRASE(
      "Which file contains the passphrase of the backup?",
      "Quel fichier contient la phrase secrète de la sauvegarde ?",
      "¿Qué archivo contiene la frase de contraseña de la copia?"),
  GIVE_PASSPHRASE(
      "Specify the passphrase (--passphrase-file)",
      "Indiquer la phrase secrète (--passphrase-file)",
      "Indicar la frase de contraseña (--passphrase-file)"),
  NAME_LOST(
      "Name the lost instances (--lost)",
      "Indiquer les instances perdues (--lost)",
      "Indicar las instancias perdidas (--lost)"),
  ASK_LOST(
      "Which instances are lost for good? Type their names.",
      "Quelles instances sont définitivement perdues ? Tapez leurs noms.",
      "¿Qué instancias se han perdido para siempre? Escriba sus nombres."),
  CONTINUE_ANYWAY(
      "Continue anyway (--force)",
      "Continuer quand même (--force)",
      "Continuar de todos modos (--force)"),
  DESTROY("Destroy the group", "Détruire le groupe", "Destruir el grupo"),
  DASHBOARD("Open the dashboard", "Ouvrir le tableau de bord", "Abrir el panel"),
  DASHBOARD_ACCESS("Dashboard access", "Accès au tableau de bord", "Acceso al panel"),
  LOGS("Logs", "Journaux", "Registros"),
  SHELL("Shell", "Shell", "Shell"),
  START("Start", "Démarrer", "Iniciar"),
  STOP("Stop", "Arrêter", "Detener"),
  RESTART("Restart", "Redémarrer", "Reiniciar"),
  REMOVE("Remove", "Supprimer", "Eliminar"),
  BROWSER(
      "If no browser appears, open this address:\n\n  %s",
      "Si aucun navigateur n'apparaît, ouvrez cette adresse :\n\n  %s",
      "Si no aparece un navegador, abra esta dirección:\n\n  %s"),
  NO_BROWSER(
      "No browser could be started. Open this address:\n\n  %s",
      "Impossible de lancer un navigateur. Ouvrez cette adresse :\n\n  %s",
      "No se pudo iniciar un navegador. Abra esta dirección:\n\n  %s"),
  SIGN_IN(
      "\nSign in as admin. Unless you have changed it, the password is:\n\n  %s",
      "\nConnectez-vous comme admin. Si vous ne l'avez pas changé, le mot de passe est :\n\n  %s",
      "\nInicie sesión como admin. Si no la ha cambiado, la contraseña es:\n\n  %s"),
  TRUST(
      "For TLS, devices must trust %s",
      "Pour TLS, ils doivent faire confiance à %s", "Para TLS, deben confiar en %s"),
  DEVICES(
      "\nDevices connect to %s. They need a user: add one in the dashboard.",
      "\nLes appareils se connectent à %s. Il leur faut un utilisateur : ajoutez-en un dans le tableau de bord.",
      "\nLos dispositivos se conectan a %s. Necesitan un usuario: añada uno en el panel."),
  TUNNEL(
      "\nThis address is an SSH tunnel. It works until you quit the manager.",
      "\nCette adresse est un tunnel SSH, ouvert jusqu'à la fermeture du gestionnaire.",
      "\nEsta dirección es un túnel SSH. Funciona hasta que salga del gestor."),
  ON_NETWORK(
      "\nOn the network, the dashboard is at %s.",
      "\nSur le réseau, le tableau de bord est à %s.", "\nEn la red, el panel está en %s."),
  FINGERPRINT(
      "Accept its certificate only with the SHA-256 fingerprint %s",
      "N'acceptez son certificat qu'avec l'empreinte SHA-256 %s",
      "Acepte su certificado solo con la huella SHA-256 %s"),
  EXPORT(
      "\nKeep a copy of the group's keys on another machine: relais manager export FILE --group %s",
      "\nGardez une copie des clés du groupe sur une autre machine : relais manager export FILE --group %s",
      "\nGuarde una copia de las claves del grupo en otra máquina: relais manager export FILE --group %s"),
  IN_SHELL(
      "This is a shell for %s. Type exit to go back.",
      "Voici un shell pour %s. Tapez exit pour revenir.",
      "Este es un shell para %s. Escriba exit para volver."),
  DISCONNECTS(
      "This disconnects the clients of %s.",
      "Les clients de %s seront déconnectés.", "Los clientes de %s se desconectarán."),
  REMOVES(
      "This deletes %s with the data that it stores. In a cluster, the other instances have a copy.",
      "Cela supprime %s et ses données. Dans un cluster, les autres instances en ont une copie.",
      "Esto elimina %s con sus datos. En un clúster, las demás instancias tienen una copia."),
  PAIR(
      "Two instances will remain, and neither works without the other.",
      "Il en restera deux, et aucune ne fonctionne sans l'autre.",
      "Quedarán dos, y ninguna funciona sin la otra."),
  DESTROYS(
      "This deletes %s with all messages, users, history and backups. Nothing of the group is left.",
      "Cela supprime %s avec tous les messages, les utilisateurs, l'historique et les sauvegardes. Il ne restera rien du groupe.",
      "Esto elimina %s con todos los mensajes, los usuarios, el historial y las copias de seguridad. No quedará nada del grupo."),
  PLAN("The plan:", "Le plan :", "El plan:"),
  PASSWORD("Show the password", "Afficher le mot de passe", "Mostrar la contraseña"),
  NO_DASHBOARD(
      "Mosquitto has no dashboard. Devices connect as admin with this password:\n\n  %s",
      "Mosquitto n'a pas de tableau de bord. Les appareils se connectent comme admin avec ce mot de passe :\n\n  %s",
      "Mosquitto no tiene panel. Los dispositivos se conectan como admin con esta contraseña:\n\n  %s"),
  RUN_PLAN("Run this plan", "Exécuter ce plan", "Ejecutar este plan"),
  STEP_DONE("done", "fait", "hecho"),
  STEP_FAILED("FAILED", "ÉCHEC", "FALLO"),
  FINISHED("Finished.", "Terminé.", "Terminado."),
  FAILED(
      "\nFix the problem and try again. The manager runs only the remaining steps.",
      "\nCorrigez la cause, puis réessayez. Le gestionnaire ne fait que ce qui manque.",
      "\nCorrija la causa y vuelva a intentarlo. El gestor solo hace lo que falta."),
  LOG_FILE("Log: %s", "Journal : %s", "Registro: %s"),
  RETRY("Try again", "Réessayer", "Reintentar"),
  FORCE(
      "Skip unreachable hosts (--force)",
      "Ignorer les hôtes qui ne répondent pas (--force)",
      "Omitir los servidores que no responden (--force)"),
  GIVE_PACKAGE(
      "Specify a package (--package)",
      "Indiquer un paquet (--package)",
      "Indicar un paquete (--package)"),
  INTERRUPTED(
      "Interrupted.\nTo continue, open %s in the manager, and choose '%s'.",
      "Interrompu.\nPour continuer, ouvrez %s dans le gestionnaire et choisissez « %s ».",
      "Interrumpido.\nPara continuar, abra %s en el gestor y elija «%s».");

  private final String english;
  private final String french;
  private final String spanish;

  Text(String english, String french, String spanish) {
    this.english = english;
    this.french = french;
    this.spanish = spanish;
  }

  String in(Language language) {
    return language.pick(english, french, spanish);
  }
}
