package io.relais.cli.screens;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates the states, roles and step titles that the `manager` module reports in English. Other
/// phrases are returned unchanged.
final class Phrases {
  /// Each line has a phrase in English, French and Spanish. `%s` matches a variable part, which is
  /// not translated. The first matching line is used.
  private static final String TABLE =
      """
      running | actif | activo
      starting | démarrage | iniciando
      no-quorum | sans quorum | sin cuórum
      draining | évacuation | vaciando
      stopped | arrêté | detenido
      failed | en échec | con fallo
      not-installed | non installé | sin instalar
      unreachable | injoignable | inaccesible
      unknown | inconnu | desconocido
      single | seul | único
      leader | leader | líder
      follower | suiveur | seguidor
      learner | apprenti | aprendiz
      Packaging this program ... | Création du paquet ... | Creando el paquete ...
      Terraform will: | Le plan de Terraform : | El plan de Terraform:
      The whole plan is in %s | Le plan complet est dans %s | El plan completo está en %s
      Your cloud provider charges for machines until you remove them or destroy the group. | Votre cloud facture les machines jusqu'à leur suppression. | Su nube cobra por las máquinas hasta que las elimine.
      Then the manager installs the broker on the new machines. | Le gestionnaire installe ensuite le broker sur les nouvelles machines. | Después, el gestor instala el bróker en las máquinas nuevas.
      Ports open to the whole internet: | Ports ouverts à tout Internet : | Puertos abiertos a todo Internet:
      Ports open to the whole internet, unless your module has a firewall: | Ports ouverts à tout Internet, sauf si votre module a un pare-feu : | Puertos abiertos a todo Internet, salvo que su módulo tenga un cortafuegos:
      Ports open to %s: | Ports ouverts à %s : | Puertos abiertos a %s:
      The listeners in your settings determine which ports serve devices, and whether they use TLS. | Vos réglages décident des ports pour les appareils, et de TLS. | Sus ajustes deciden los puertos para los dispositivos, y si usan TLS.
      Your module must create machines with Linux on %s. | Votre module doit créer des machines Linux sur %s. | Su módulo debe crear máquinas con Linux en %s.
      check the package and the settings | vérifier le paquet et les réglages | comprobar el paquete y los ajustes
      allow security updates for Docker | autoriser les mises à jour de sécurité de Docker | permitir las actualizaciones de seguridad de Docker
      check the machine | vérifier la machine | comprobar la máquina
      create the manager's API key | créer la clé d'API du gestionnaire | crear la clave de API del gestor
      create /%s | créer /%s | crear /%s
      install %s | installer %s | instalar %s
      write the configuration | écrire la configuration | escribir la configuración
      write configuration and certificate | écrire la configuration et le certificat | escribir la configuración y el certificado
      start | démarrer | iniciar
      start Docker | démarrer Docker | iniciar Docker
      stop | arrêter | detener
      restart | redémarrer | reiniciar
      restart with %s and the group's settings | redémarrer avec %s et les réglages du groupe | reiniciar con %s y los ajustes del grupo
      wait for the cluster | attendre le cluster | esperar al clúster
      wait for the machine | attendre la machine | esperar a la máquina
      wait until ready | attendre que tout soit prêt | esperar a que todo esté listo
      wait until it has caught up | attendre qu'elle soit à jour | esperar a que se ponga al día
      send a test message | envoyer un message de test | enviar un mensaje de prueba
      send test messages | envoyer des messages de test | enviar mensajes de prueba
      send a test message between every pair of nodes | tester chaque paire avec un message | probar cada par con un mensaje
      connect to %s from here | se connecter à %s depuis ici | conectar con %s desde aquí
      connect to %s | se connecter à %s | conectar con %s
      join the cluster | rejoindre le cluster | unirse al clúster
      drain, and leave the cluster | évacuer les clients et quitter le cluster | trasladar los clientes y salir del clúster
      accept clients again | accepter de nouveau les clients | volver a aceptar clientes
      move its clients to the other nodes | envoyer ses clients aux autres | enviar sus clientes a las demás
      back up the data to %s | sauvegarder les données dans %s | guardar una copia de los datos en %s
      verify the backup and its key | vérifier la sauvegarde et sa clé | verificar la copia y su clave
      move its data to %s | déplacer ses données dans %s | mover sus datos a %s
      move the data of a removed node to %s | déplacer les données d'un nœud retiré dans %s | mover los datos de un nodo retirado a %s
      put the backup in place | mettre la sauvegarde en place | poner la copia en su lugar
      recover its data | récupérer ses données | recuperar sus datos
      replace the cluster's CA | remplacer l'AC du cluster | sustituir la CA del clúster
      No rolling upgrade is possible: %s | Aucune mise à niveau progressive n'est possible : %s | No es posible una actualización gradual: %s
      The manager will stop all instances, and then start them. Meanwhile, the broker serves no clients. | Le gestionnaire arrêtera toutes les instances, puis les démarrera. Entre-temps, le broker ne sert aucun client. | El gestor detendrá todas las instancias y luego las iniciará. Mientras tanto, el broker no atiende a ningún cliente.
      finalize the upgrade | finaliser la mise à niveau | finalizar la actualización
      All instances run the new version. Finalizing the upgrade enables its remaining features and fixes. | Toutes les instances ont la nouvelle version. Finaliser la mise à niveau active ses dernières fonctions et corrections. | Todas las instancias tienen la versión nueva. Finalizar la actualización activa sus funciones y correcciones restantes.
      Afterwards, you cannot roll back to the previous version. | Ensuite, vous ne pourrez plus revenir à la version précédente. | Después no podrá volver a la versión anterior.
      The upgrade is not finalized, so some features and fixes are off. When you no longer need a rollback, run %s. | La mise à niveau n'est pas finalisée, donc des fonctions et corrections sont inactives. Quand un retour en arrière n'est plus utile, lancez %s. | La actualización no está finalizada, así que hay funciones y correcciones inactivas. Cuando ya no necesite volver atrás, ejecute %s.
      roll back to the previous release | revenir à l'état précédent | volver al estado anterior
      stop, uninstall, and delete %s | arrêter, désinstaller et supprimer %s | detener, desinstalar y borrar %s
      delete the group's file, keys and backups | supprimer le fichier, les clés et les sauvegardes du groupe | borrar el archivo, las claves y las copias del grupo
      """;

  private static final List<Phrase> ALL = TABLE.lines().map(Phrase::of).toList();

  /// @param english matches the English phrase, optionally prefixed with an instance name
  private record Phrase(Pattern english, String french, String spanish) {
    static Phrase of(String line) {
      String[] parts = line.split(" \\| ", -1);
      return new Phrase(
          Pattern.compile(
              "^((?!warning)\\S+: )?\\Q" + parts[0].replace("%s", "\\E(.+)\\Q") + "\\E$"),
          "$1" + parts[1].replace("%s", "$2"),
          "$1" + parts[2].replace("%s", "$2"));
    }
  }

  private Phrases() {}

  static String in(Language language, String english) {
    for (Phrase phrase : ALL) {
      Matcher found = phrase.english.matcher(english);
      if (found.matches()) {
        return found.replaceFirst(language.pick("$0", phrase.french, phrase.spanish));
      }
    }
    return english;
  }
}
